package typedtable

import (
	"math"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// deletes are those of one key.
type deletes []streamDeletes

// streamDeletes sums up those of one stream. Each version has the greatest position and
// timestamp of its kind, which will do because a comparison looks at only one of the two.
type streamDeletes struct {
	all, tombstones version
	newest          version // by event time
}

func (d deletes) index(s sdk.Stream) int {
	return slices.IndexFunc(d, func(x streamDeletes) bool { return x.all.stream == s })
}

func (d deletes) with(v version) deletes {
	i := d.index(v.stream)
	if i < 0 {
		none := version{stream: v.stream, position: -1, timestamp: math.MinInt64}
		i, d = len(d), append(d, streamDeletes{none, none, none})
	}
	d[i].add(v)
	return d
}

func (x *streamDeletes) add(v version) {
	v.nanos = 0 // as when it is stored
	x.all.raiseTo(v)
	switch {
	case !v.timed:
		x.tombstones.raiseTo(v)
	case !x.newest.timed || v.time > x.newest.time:
		x.newest = v
	case v.time == x.newest.time:
		x.newest.raiseTo(v)
	}
}

func (v *version) raiseTo(other version) {
	v.position, v.timestamp = max(v.position, other.position), max(v.timestamp, other.timestamp)
}

// beat takes v to be no older than the deletes before it in its stream, whatever its producer's
// clock said. Otherwise a copy of a stream would repeat a delete, and not the row that followed.
func (d deletes) beat(v version) bool {
	if i := d.index(v.stream); i >= 0 && v.follows(d[i].all) {
		v.raiseTo(d[i].all)
	}
	return slices.ContainsFunc(d, func(x streamDeletes) bool {
		return v.losesTo(x.newest) || v.losesTo(x.tombstones) || !v.timed && v.losesTo(x.all)
	})
}

// losesTo compares as winsSQL does, except that a stream that was reset brings its own deletes again.
func (v version) losesTo(deleted version) bool {
	c := v.compareTime(deleted)
	return (c < 0 || c == 0 && !v.follows(deleted)) && !begunAnew(v.stream, deleted.stream)
}
