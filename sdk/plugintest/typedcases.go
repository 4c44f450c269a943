package plugintest

import (
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// typedCases is the acceptance suite of typed sinks.
var typedCases = []testCase[*typedRig]{
	{"rows", "Clean rows survive kill -9, and are there once if the sink is idempotent. Filtered records and spans without a frame are answered too.", nil, typedRows},
	{"refused", "Refused records are durable with the rows, whole, and can be listed without a session.", keepsRefused, typedRefused},
	{"retry", "A retry runs beside a session, and replaces the outcome of a record only while the sink keeps it.", keepsRefused, typedRetry},
	{"table-refuses", "A row that the table refuses is retryable until the batch is whole; then it is kept, and named in the outcome.", keepsRefused, typedTableRefuses},
	{"order", "A sink that upserts writes a span only where its coverage ends, and skips what it holds.", upserts, typedOrder},
	{"order-secondary", "So it does as a secondary, and its inventory says where it goes on.", func(c sdk.Capabilities) bool { return c.Upserts && c.OwnCoverage }, typedOrderAsSecondary},
	{"retry-order", "A retry neither overwrites a newer row nor brings back a deleted one.", func(c sdk.Capabilities) bool { return c.Upserts && keepsRefused(c) }, typedRetryOrder},
	{"indivisible", "With an indivisible contract, a secondary that can be read back writes nothing of a span that it holds in part.", countsExactly, typedIndivisible},
}

func keepsRefused(c sdk.Capabilities) bool { return c.KeepsRefused && c.RefusedIn == "" }
func upserts(c sdk.Capabilities) bool      { return c.Upserts }

func countsExactly(c sdk.Capabilities) bool { return c.ReadsTables && c.OwnCoverage && !c.Upserts }

func typedCapabilities(r *typedRig) {
	if r.start(); !r.caps.Typed() || r.caps.Replayable {
		failf("shapes %v, replayable=%t: a typed sink has the shape table alone, and cannot give records back", r.caps.Shapes, r.caps.Replayable)
	}
}

func typedRows(r *typedRig) {
	s := r.open()
	s.deliver(r.bare(0, 10), r.skeleton(10, "1=a filtered 2=b"), r.skeleton(13, "filtered"))
	s.answerTo(r.bare(14, 14))
	r.restart()
	r.wantRows("1=a 2=b")
	if r.caps.Idempotent {
		r.open().deliver(r.skeleton(12, "2=b filtered 3=c"))
		r.wantRows("1=a 2=b 3=c")
	}
}

// answerTo sends a batch of one span and returns its outcome.
func (s *sinkSession) answerTo(b *sdk.Batch) sdk.Outcome {
	seq := s.send(b)
	s.flush(seq)
	return s.outcomes(seq)[0]
}

func (s *sinkSession) turnsDown(b *sdk.Batch) {
	if o := s.answerTo(b); o.Kind != sdk.Retryable {
		failf("[%d,%d) is %s, want retryable", o.From, o.Next, o.Kind)
	}
}

// turnsDownOrFails also accepts a session that ends with a retryable error.
func (s *sinkSession) turnsDownOrFails(b *sdk.Batch) {
	err := attempt(func() { s.turnsDown(b) })
	if ended := s.why(nil); err != nil && (ended == nil || sdk.KindOf(ended) != sdk.KindRetryable) {
		failf("%w", err)
	}
}

func typedRefused(r *typedRig) {
	s, b := r.open(), r.skeleton(0, "1=a refused")
	s.deliver(b, r.skeleton(2, "refused"))
	r.restart()
	r.wantRows("1=a")
	r.wantRefused(sdk.RefusedQuery{Contract: "orders", Topic: streamA.Topic, Reason: sdk.RefusedByCheck, Rule: "name", Since: time.Unix(1, 0)}, "1:dq 2:dq")
	r.wantRefused(sdk.RefusedQuery{ID: b.ID(1)}, "1:dq")
	for _, q := range []sdk.RefusedQuery{{Contract: "x"}, {Topic: "x"}, {Reason: sdk.RefusedBySink}, {Rule: "x'"}, {Since: time.Now().AddDate(1, 0, 0)}} {
		r.wantRefused(q, "")
	}
}

func typedRetry(r *typedRig) {
	s := r.open()
	s.deliver(r.skeleton(0, "refused refused refused"))
	r.retry(0, "1=a filtered refused")
	r.retry(0, "1=again 2=late refused")
	s.deliver(r.skeleton(3, "3=c"))
	r.wantRows("1=a 3=c")
	r.wantRefused(sdk.RefusedQuery{}, "2:dq")
}

func typedTableRefuses(r *typedRig) {
	s := r.open()
	s.deliver(r.skeleton(0, "1=a"))
	must(r.table.Forbid(), "make the table refuse a row")
	s.turnsDown(r.skeleton(1, "2=b 2=forbidden 3=c"))
	if o := s.answerTo(r.whole(1, "2=b 2=forbidden 3=c")); !slices.Equal(o.Kept, []int64{2}) {
		failf("the whole batch is %s (%s) and keeps %v, want position 2", o.Kind, o.Reason, o.Kept)
	}
	s.durable(s.seq)
	r.wantRows("1=a 2=b 3=c")
	r.wantRefused(sdk.RefusedQuery{}, "2:sink")
}

func typedOrder(r *typedRig) {
	s := r.open()
	s.turnsDown(r.skeleton(10, "1=a 1=b 2=c"))
	s.deliver(r.bare(0, 10), r.skeleton(10, "1=a 1=b 2=c"))
	s.turnsDown(r.skeleton(14, "2="))
	r.wantRows("1=b 2=c")
	s.deliver(r.skeleton(13, "1=d 2="))
	s.deliver(r.skeleton(10, "1=a 1=b 2=c"))
	r.wantRows("1=d")
}

func typedOrderAsSecondary(r *typedRig) {
	r.role = sdk.RoleSecondary
	typedOrder(r)
	ctx, cancel := soon()
	defer cancel()
	inventory, ok := sdk.InventoryOf(r.sink)
	if !ok {
		failf("the sink declares own_coverage and has no inventory")
	}
	held, err := inventory.Held(ctx, []sdk.Stream{streamA})
	if must(err, "ask what the sink holds"); len(held) != 1 || held[0].Set.FirstHole() != 15 {
		failf("the inventory does not end at 15: %+v", held)
	}
}

func typedRetryOrder(r *typedRig) {
	r.open().deliver(r.skeleton(0, "3=older refused refused refused 1=newer 2="))
	r.retry(1, "1=mended 2=mended 3=mended")
	r.wantRows("1=newer 3=mended")
	r.wantRefused(sdk.RefusedQuery{}, "")
}

func typedIndivisible(r *typedRig) {
	r.role, r.contracts[0].Indivisible = sdk.RoleSecondary, true
	s := r.open()
	s.deliver(r.skeleton(0, "1=a 2=b"))
	s.turnsDownOrFails(r.skeleton(1, "2=b 3=c"))
	r.wantRows("1=a 2=b")
	r.restart()
	r.open().deliver(r.skeleton(1, "2=b"), r.skeleton(2, "3=c"))
	r.wantRows("1=a 2=b 3=c")
}
