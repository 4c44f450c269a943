package offsetstore

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A stream is stored under the name that its source gives it, with two exceptions.
// One that was first read without an incarnation keeps the empty one, so that ids
// and coverage stay valid. One whose log was truncated and rewritten continues under
// an incarnation with a suffix, since positions from the cut on now hold different
// records.

// aliasAt is a position that no log reaches, used as a marker. A void there means
// that a stream without an incarnation has been given one, or that a stream with one
// is stored without it. Under a name with cuts, it only makes that name known.
const aliasAt = sdk.MaxPosition - 2

// AliasVoid is what is recorded of both names of a stream, in one step.
func AliasVoid() coverage.Void {
	return coverage.Void{Interval: coverage.Interval{From: aliasAt, Next: aliasAt + 1}, Reason: coverage.BeforeStart}
}

func isAlias(set *coverage.Set) bool { return set != nil && set.Covers(AliasVoid().Interval) }

// isNamed reports whether the position that was committed is one of a stream
// with an incarnation.
func isNamed(a sdk.Assignment) bool {
	base, _ := split(a.CommittedIncarnation)
	return base != ""
}

// End is the first position above all that a set says about records. Unlike the set's
// own end, it leaves out the markers.
func End(set *coverage.Set) int64 {
	if set.End() <= aliasAt {
		return set.End()
	}
	holes := set.Holes(coverage.Interval{Next: aliasAt})
	if n := len(holes); n > 0 && holes[n-1].Next == aliasAt {
		return holes[n-1].From
	}
	return aliasAt
}

func isKnown(set *coverage.Set) bool { return set != nil && set.End() > 0 }

// cutMark separates an incarnation from its number of cuts.
const cutMark = "~"

// split takes an incarnation apart: "x~2" is x, cut twice.
func split(incarnation string) (base string, cuts int) {
	at := strings.LastIndex(incarnation, cutMark)
	if at < 0 {
		return incarnation, 0
	}
	n, err := strconv.Atoi(incarnation[at+1:])
	if err != nil || n < 1 {
		return incarnation, 0
	}
	return incarnation[:at], n
}

// Uncut is an incarnation as the source names it, without the number of its cuts.
func Uncut(incarnation string) string {
	base, _ := split(incarnation)
	return base
}

// Successor is the name under which s goes on after its log was cut and filled
// anew.
func Successor(s sdk.Stream) sdk.Stream {
	base, n := split(s.Incarnation)
	s.Incarnation = base + cutMark + strconv.Itoa(n+1)
	return s
}

// Succeeds reports whether s names a log after more cuts than its earlier name did.
func Succeeds(s, earlier sdk.Stream) bool { return cuts(s) > cuts(earlier) }

// Predecessors are the names under which s was read before each cut of its log,
// the newest first.
func Predecessors(s sdk.Stream) (out []sdk.Stream) {
	base, n := split(s.Incarnation)
	for n--; n >= 0; n-- {
		if s.Incarnation = base; n > 0 {
			s.Incarnation += cutMark + strconv.Itoa(n)
		}
		out = append(out, s)
	}
	return out
}

func unnamed(s sdk.Stream) sdk.Stream {
	s.Incarnation = ""
	return s
}

// Name is the store's name for an assigned stream.
type Name struct {
	sdk.Stream
	// Alias lists the streams for which AliasVoid must be recorded before Start.
	Alias []sdk.Stream
}

// Lookup reads coverage. A stream that is not in the answer has none.
type Lookup func([]sdk.Stream) (map[sdk.Stream]*coverage.Set, error)

// maxCuts bounds the names that are tried.
const maxCuts = 10_000

// Names finds the names of assigned streams. look is nil where the sink keeps
// no coverage: then only what was committed tells of cuts.
func Names(as []sdk.Assignment, look Lookup) ([]Name, error) {
	out := make([]Name, len(as))
	for i, a := range as {
		out[i].Stream = a.Stream
		if base, n := split(a.CommittedIncarnation); look == nil && n > 0 && base == a.Stream.Incarnation {
			out[i].Incarnation = a.CommittedIncarnation
		}
	}
	if look == nil {
		return out, nil
	}
	if err := findAliases(as, out, look); err != nil {
		return nil, err
	}
	return out, followCuts(out, look)
}

// findAliases: what was kept without an incarnation is what the broker names
// now, unless it was given a name before, or what was committed has one.
// The reverse would lose records: a stream that comes without an incarnation may be a
// new topic, even if a late commit for the deleted one has put that one's name beside it.
func findAliases(as []sdk.Assignment, names []Name, look Lookup) error {
	var ask []sdk.Stream
	for _, n := range names {
		if n.Incarnation != "" {
			ask = append(ask, n.Stream, unnamed(n.Stream))
		}
	}
	if ask == nil {
		return nil
	}
	known, err := look(ask)
	if err != nil {
		return err
	}
	for i := range names {
		n := &names[i]
		own, bare := known[n.Stream], known[unnamed(n.Stream)]
		switch {
		case n.Incarnation == "":
		case isAlias(own):
			n.Stream = unnamed(n.Stream)
		case !isKnown(own) && isKnown(bare) && !isAlias(bare) && !isNamed(as[i]):
			n.Alias = []sdk.Stream{n.Stream, unnamed(n.Stream)}
			n.Stream = unnamed(n.Stream)
		}
	}
	return nil
}

// followCuts moves names on as long as the store knows a successor.
func followCuts(names []Name, look Lookup) error {
	left := make([]*Name, len(names))
	for i := range names {
		left[i] = &names[i]
	}
	for range maxCuts {
		ask := make([]sdk.Stream, len(left))
		for i, n := range left {
			ask[i] = Successor(n.Stream)
		}
		known, err := look(ask)
		if err != nil {
			return err
		}
		var more []*Name
		for i, n := range left {
			if isKnown(known[ask[i]]) {
				n.Stream = ask[i]
				more = append(more, n)
			}
		}
		if left = more; left == nil {
			return nil
		}
	}
	return fmt.Errorf("%s was cut more than %d times", left[0].Stream, maxCuts)
}
