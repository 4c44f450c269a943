package ledger

import "github.com/twg-io/twg/sdk/coverage"

// across applies f to each interval and joins the results.
func across(is []coverage.Interval, f func(coverage.Interval) []coverage.Interval) (out []coverage.Interval) {
	for _, i := range is {
		out = append(out, f(i)...)
	}
	return out
}

func setOf(is ...coverage.Interval) *coverage.Set {
	s := &coverage.Set{}
	for _, i := range is {
		s.AddHeld(i)
	}
	return s
}

// merged returns the intervals sorted and disjoint.
func merged(is []coverage.Interval) []coverage.Interval { return setOf(is...).Held() }

// without copies the set only if there is something to take off.
func without(s coverage.Set, is []coverage.Interval) coverage.Set {
	if len(across(is, s.HeldWithin)) == 0 {
		return s
	}
	return *s.Without(is)
}
