// Package flow decides how much a pipeline may hold and how fast its source
// may read. It holds four machines, and none of them knows of the others:
//
//   - Admission is the semaphore in bytes: what may be in the host.
//   - Pressure is the backpressure machine with its four states.
//   - Stuck tells a deadlock from a sink that is merely slow.
//   - Bottleneck names the sink that everything waits for.
//
// All of them are plain values that one goroutine owns. They do no I/O, start
// nothing, and have no clock of their own: the caller passes the time. In
// steady state nothing here allocates.
package flow
