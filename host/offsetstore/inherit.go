package offsetstore

import (
	"maps"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// Heirs finds the assigned streams that the store knows nothing of, and whose position
// was committed after a cut or reset. It returns the names that they had then.
func Heirs(as []sdk.Assignment, names []Name, look Lookup) (map[sdk.Stream]Name, error) {
	heirs := map[sdk.Stream]Name{}
	for i, a := range as {
		if lacksCuts(a, names[i]) {
			heirs[a.Stream] = committedName(a)
		}
	}
	if len(heirs) == 0 {
		return heirs, nil
	}
	known, err := look(slices.Collect(maps.Keys(heirs)))
	maps.DeleteFunc(heirs, func(s sdk.Stream, _ Name) bool { return isKnown(known[s]) })
	return heirs, err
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
