package offsetstore

import (
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// GivenUp counts the positions that were gone at the source, and those that were skipped. What
// lies before a successor's start does not count, since the stream before it may hold that.
func GivenUp(s sdk.Stream, cov *coverage.Set, floor int64) (gone, skipped int64) {
	for _, v := range cov.Voids() {
		switch {
		case v.Reason == coverage.Retention:
			gone += unheld(cov, v, floor)
		case v.Reason == coverage.Seek && (v.From > 0 || cuts(s) == 0):
			skipped += unheld(cov, v, floor)
		}
	}
	return gone, skipped
}

// unheld leaves out records that were sent again. Below raw's floor, nothing tells which were.
func unheld(cov *coverage.Set, v coverage.Void, floor int64) (n int64) {
	for _, i := range cov.Missing(coverage.Interval{From: min(max(v.From, floor), v.Next), Next: v.Next}) {
		n += i.Next - i.From
	}
	return n
}
