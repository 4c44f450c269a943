package offsetstore

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// CursorOf is the cursor to give to a start of a stream at a position, of those
// that the store has. A stream that has gone on behind a cut and holds nothing
// yet is given the one of the last stream before it that has one: the source
// knows by it what is below the cut.
func CursorOf(name sdk.Stream, position int64, cov *coverage.Set, skipped coverage.Void, have map[sdk.Stream]sdk.Cursor) []byte {
	if c, ok := have[name]; ok {
		if resumes(c.Position, position, cov, skipped) {
			return c.Token
		}
		return nil
	}
	if cov == nil || len(cov.Held()) > 0 || !continues(cov, skipped) {
		return nil
	}
	for _, before := range Predecessors(name) {
		if c, ok := have[before]; ok {
			return c.Token
		}
	}
	return nil
}

// continues reports whether a successor has the log of the stream before it, and
// begins where that was read.
func continues(cov *coverage.Set, skipped coverage.Void) bool {
	return !slices.ContainsFunc(append([]coverage.Void{skipped}, cov.Voids()...), func(v coverage.Void) bool {
		return v.Reason == coverage.Seek || v == decidedAtZero()
	})
}

// resumes reports whether a cursor may be given to a start at a position: what
// lies between was read, or is gone at the source, and was not skipped by a
// seek, behind which the source has never looked.
func resumes(cursor, position int64, cov *coverage.Set, skipped coverage.Void) bool {
	for _, v := range append([]coverage.Void{skipped}, cov.Voids()...) {
		if v.Reason == coverage.Seek && v.From < position && v.Next > cursor {
			return false
		}
	}
	return cursor <= position
}
