package offsetstore

import (
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// seek obeys a leading position that somebody else has committed. Nothing tells an
// administrator's reset from the commit of a consumer that has used the group by mistake, so
// unless the stream is new to the store, that is an alarm.
func seek(a sdk.Assignment, name sdk.Stream, to int64, cov *coverage.Set) Decision {
	d := Decision{Position: to, Void: coverage.Void{Interval: coverage.Interval{From: cov.FirstHole(), Next: to}, Reason: coverage.Seek}}
	if isKnown(cov) {
		d.Resolve, d.seeking = &sdk.Query{Stream: a.Stream, At: sdk.StartLatest}, &name
	}
	return d
}

// Seeks reports whether d skips records of a known stream for somebody else's commit.
func (d Decision) Seeks() bool { return d.seeking != nil }

// seekWithin stops at the log's end: a void beyond it would drop records yet to come.
func (d Decision) seekWithin(end int64) Decision {
	out, from := Decision{Position: max(d.Void.From, min(d.Position, end))}, d.Void.From
	out.Alarm = fmt.Sprintf("somebody else has committed position %d of %s, which can be read up to %d; ", d.Position, d.seeking, end)
	if out.Position == from {
		out.Alarm += fmt.Sprintf("going on at %d", from)
		return out
	}
	out.Void = coverage.Void{Interval: coverage.Interval{From: from, Next: out.Position}, Reason: coverage.Seek}
	out.Alarm += fmt.Sprintf("skipping [%d,%d). If that was another consumer and no deliberate reset, give it its own group and set on_seek = \"ignore\"; "+
		"a twg reset of this partition with --start %[1]d reads those records, and repeats the later ones", from, out.Position)
	return out
}

// WithoutSeek skips nothing.
func (d Decision) WithoutSeek() Decision {
	return Decision{Position: d.Void.From, Alarm: fmt.Sprintf(
		"somebody else has committed position %d of %s; reading from %d all the same. If that was another consumer, give it its own group",
		d.Position, d.seeking, d.Void.From)}
}
