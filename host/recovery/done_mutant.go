//go:build mutant_complete_unread

package recovery

import "github.com/twg-io/twg/sdk/coverage"

// doneOf is a deliberate bug for the simulation to catch: it reports the whole
// window done even if rows are missing.
func doneOf(_ *coverage.Set, window coverage.Interval) []coverage.Interval {
	return []coverage.Interval{window}
}
