// Package pipeline runs one pipeline: a source, the gating sink and any secondaries.
// Its guarantee, that only durable positions are committed, is in commit.go.
//
// All state lives on one goroutine, the loop. Blocking work (keeping the source and
// the sink open, starting streams, committing) runs elsewhere and posts its results
// to the loop's mailbox. The state is divided among owners, none of which knows
// the Pipeline:
//
//   - inbound: the current source and its topics
//   - assignments: streams and their runs, with starts, revokes, gaps and fences
//   - outbound: the sink's session and unanswered batches, with flushes and retries
//   - committer: the commit under way
//   - health: the memory budget, backpressure and stall detection
//   - secondaries: live lanes, recovery workers and their throttle
//   - watchdog: whether the loop itself still responds
//
// Pipeline routes events between them in its on... methods, and then lets each do
// what has become due, in advance. A batch passes through events.go, batch.go,
// outbound.go and session.go; its answer through receipt.go and commit.go.
package pipeline
