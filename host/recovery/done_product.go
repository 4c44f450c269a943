//go:build !mutant_complete_unread

package recovery

import "github.com/twg-io/twg/sdk/coverage"

// doneOf returns only the parts of the window that are really done.
func doneOf(done *coverage.Set, window coverage.Interval) []coverage.Interval {
	return done.HeldWithin(window)
}
