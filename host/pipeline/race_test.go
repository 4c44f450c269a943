//go:build race

package pipeline

import "runtime"

// Go 1.26 runs all timers of a synctest bubble in one context of the race detector, and
// crashes if two threads use it at once, as timers that are due at once make them do.
// The detector finds races on one thread too.
func init() { runtime.GOMAXPROCS(1) }
