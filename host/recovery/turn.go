package recovery

import (
	"slices"

	"github.com/twg-io/twg/sdk"
)

// A stream that was reset or cut goes on under a new name, with the same keys. A sink that upserts
// needs the old one first: a row that arrives after its delete is inserted.

// unsent are the streams of which a sink is still to get something.
type unsent map[sdk.Stream]bool

// unsentInOrder leaves out what lies behind a hole in raw, which may never be sent.
func unsentInOrder(known []Known, o Options) unsent {
	u := unsent{}
	for _, k := range known {
		u[k.Stream] = len(within(k.Missing(Options{Within: o.Within}), 0, k.Raw.FirstHole())) > 0
	}
	return u
}

func (u unsent) hasAnyOf(streams []sdk.Stream) bool {
	return slices.ContainsFunc(streams, func(s sdk.Stream) bool { return u[s] })
}
