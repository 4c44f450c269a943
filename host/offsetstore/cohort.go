package offsetstore

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// OutlivesCommit reports whether the store has read a stream of which the source's server
// has no commit by twg. A reset alone does not count, since it may precede the first run.
func OutlivesCommit(a sdk.Assignment, name sdk.Stream, cov *coverage.Set, cursors map[sdk.Stream]sdk.Cursor) bool {
	ranBefore := slices.ContainsFunc(Predecessors(name), func(s sdk.Stream) bool { return cursors[s].Token != nil })
	return !a.Marked && a.CommittedIncarnation == "" && isKnown(cov) && (cuts(name) == 0 || ranBefore || len(cov.Held()) > 0)
}

// SkipsBacklog reports whether a stream of a cohort is about to begin above its earliest record.
func SkipsBacklog(a sdk.Assignment, cov *coverage.Set) bool {
	return a.Cohort != "" && a.Initial != sdk.StartEarliest && a.Committed < 0 && cov != nil && !isKnown(cov)
}

// Incarnations are those that a store knows, by the topic's name.
type Incarnations map[string]map[incarnation]bool

type incarnation struct{ cluster, id string }

// IncarnationsOf collects those of the streams.
func IncarnationsOf(streams []sdk.Stream) Incarnations {
	known := Incarnations{}
	for _, s := range streams {
		if known[s.Topic] == nil {
			known[s.Topic] = map[incarnation]bool{}
		}
		known[s.Topic][incarnation{s.Cluster, Uncut(s.Incarnation)}] = true
	}
	return known
}

// Recreated reports whether the topic of s has had another incarnation. An empty one may be any.
func (known Incarnations) Recreated(s sdk.Stream) bool {
	for other := range known[s.Topic] {
		if other.cluster == s.Cluster && other.id != "" && s.Incarnation != "" && other.id != s.Incarnation {
			return true
		}
	}
	return false
}

// OtherCluster names one that has a topic of the same name as s, if there is any.
func (known Incarnations) OtherCluster(s sdk.Stream) (name string) {
	for other := range known[s.Topic] {
		if other.cluster != s.Cluster {
			name = max(name, other.cluster)
		}
	}
	return name
}
