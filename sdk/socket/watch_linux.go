package socket

import (
	"sync/atomic"
	"time"
)

// It is the runtime's monitor thread that preempts goroutines. Were it never woken, a
// long computation could hold up everything else. It does not sleep past a timer, so one
// is kept pending for as long as there are calls.

// maxUnwatched is how long a goroutine may run on without being preempted.
const maxUnwatched = 50 * time.Millisecond

const (
	unwatched = iota // no timer is pending
	quiet            // there was no call since the timer was set
	busy
)

var watch atomic.Int32

// watched notes a call. If it returns false, the monitor thread may be asleep for long,
// and the call must be announced to wake it.
func watched() bool {
	if watch.Swap(busy) != unwatched {
		return true
	}
	time.AfterFunc(maxUnwatched, renewWatch)
	return false
}

func renewWatch() {
	if watch.Add(-1) != unwatched {
		time.AfterFunc(maxUnwatched, renewWatch)
	}
}
