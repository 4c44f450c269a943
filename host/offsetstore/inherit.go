package offsetstore

import "github.com/twg-io/twg/sdk"

// Inherit gives a stream that the store knows nothing of the cuts and resets of its
// committed position. That is the name under which the other sinks hold its records.
func Inherit(as []sdk.Assignment, names []Name, look Lookup) error {
	var ask []sdk.Stream
	for i, a := range as {
		if lacksCuts(a, names[i]) {
			ask = append(ask, a.Stream)
		}
	}
	if ask == nil {
		return nil
	}
	known, err := look(ask)
	for i, a := range as {
		if err == nil && lacksCuts(a, names[i]) && !isKnown(known[a.Stream]) {
			names[i] = committedName(a)
		}
	}
	return err
}

func lacksCuts(a sdk.Assignment, name Name) bool {
	base, n := split(a.CommittedIncarnation)
	return name.Stream == a.Stream && base == a.Stream.Incarnation && a.Committed >= 0 && n > 0 && n < maxCuts
}

// committedName has every name on the way to it marked, for followCuts to find.
func committedName(a sdk.Assignment) Name {
	name := Name{Stream: a.Stream}
	for _, n := split(a.CommittedIncarnation); n > 0; n-- {
		name.Stream = Successor(name.Stream)
		name.Alias = append(name.Alias, name.Stream)
	}
	return name
}
