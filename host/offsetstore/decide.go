// Package offsetstore reconciles the positions kept by the source's server and by
// the gating sink's store. The host defines the semantics and the sink provides the
// storage. docs/internals/design.md gives the rules and the loss that each
// prevents.
package offsetstore

import (
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Decision is where a stream's run begins.
type Decision struct {
	// Position is where to start, unless Resolve asks the source first; then
	// Resolved turns its answer into the final decision.
	Position int64
	Resolve  *sdk.Query
	// Lasting: the source will always give the same answer.
	Lasting bool
	// Void, if not empty, must be durable under the stream's epoch before
	// Start. It never overlaps what raw holds.
	Void coverage.Void
	// Lost are holes that no source can fill any more. They must be durable
	// before Start, as Void.
	Lost []coverage.Void
	// Alarm is a lead or another state that a person should know of.
	Alarm string
	// Warning is for what loses nothing.
	Warning string
	// CommitFirst: there is no store, so the position itself must be committed
	// to the broker before Start, or a crash could choose again.
	CommitFirst bool
	// atMost bounds a resolved position, so that what has expired unread shows as a gap.
	atMost *int64
	// anew: the stream is a successor that does not continue the one before.
	anew bool
	// seeking names the stream if Resolve asks how far a seek may go.
	seeking *sdk.Stream
}

// Decide chooses where assigned stream a starts, which the store calls name.
// own is what this host itself has committed since the stream was assigned,
// which the assignment does not know yet, or sdk.NoPosition. cov is raw's
// coverage, nil if the gating sink keeps none.
func Decide(a sdk.Assignment, name sdk.Stream, own int64, cov *coverage.Set) Decision {
	c := committed{at: a.Committed, ours: a.Marked || a.CommittedIncarnation != ""}
	if ofAnother(a, name) {
		// The topic was deleted and created again, or its log was cut: the
		// offset is another stream's, and the new one is read from its beginning
		// ("latest" would lose what came before the metadata refresh).
		c = committed{at: sdk.NoPosition, foreign: true}
	}
	if own >= 0 {
		if cov == nil { // nobody rewinds: the higher one is the later one
			own = max(own, c.at)
		}
		c = committed{at: own, ours: true}
	}
	if cov == nil {
		return withoutStore(a, c)
	}
	d := withStore(a, name, c, cov)
	if _, known := split(a.CommittedIncarnation); own < 0 && d.Alarm == "" && a.Committed >= 0 && known > cuts(name) {
		return d.behindUnknownCut(a, name)
	}
	return d
}

func (d Decision) behindUnknownCut(a sdk.Assignment, name sdk.Stream) Decision {
	from := fmt.Sprint(d.Position)
	if d.Resolve != nil {
		from = "the earliest record"
	}
	if Uncut(a.CommittedIncarnation) == Uncut(name.Incarnation) {
		d.atMost = &a.Committed
	}
	d.Alarm = fmt.Sprintf("position %d of %s was committed under incarnation %q, which the sink does not know: it was restored or replaced; reading again from %s, so secondaries get twice what they hold only under that incarnation. %s",
		a.Committed, name, a.CommittedIncarnation, from, repeatReset)
	return d
}

const repeatReset = "If that began with twg reset, the sink has lost the reset and what it read again; repeat it if you need those records"

// ForgottenName is the alarm about a running stream that falls back to an earlier name.
func ForgottenName(lost, earlier sdk.Stream) string {
	return fmt.Sprintf("reading goes on as %s, so secondaries may get records twice: the sink was restored or has failed over, and no longer knows %s. %s", earlier, lost, repeatReset)
}

// committed is what the source's server holds: ours says that twg made the
// commit, foreign that it was another stream's.
type committed struct {
	at            int64
	ours, foreign bool
}

// ofAnother reports whether the committed position is another stream's. An
// incarnation that is not known matches any.
func ofAnother(a sdk.Assignment, name sdk.Stream) bool {
	base, n := split(a.CommittedIncarnation)
	if base != "" && a.Stream.Incarnation != "" && base != a.Stream.Incarnation {
		return true
	}
	return a.Committed >= 0 && n != cuts(name)
}

func cuts(s sdk.Stream) int {
	_, n := split(s.Incarnation)
	return n
}

func withoutStore(a sdk.Assignment, c committed) Decision {
	if c.at >= 0 {
		return Decision{Position: c.at}
	}
	return Decision{Resolve: initial(a, c.foreign), CommitFirst: true}
}

func withStore(a sdk.Assignment, name sdk.Stream, c committed, cov *coverage.Set) Decision {
	hole := cov.FirstHole()
	switch {
	case c.at > hole && !c.ours:
		return seek(a, name, c.at, cov)
	case c.at > hole && cuts(name) > 0 && !isKnown(cov):
		return Decision{Resolve: initial(a, true), Alarm: fmt.Sprintf(
			"position %d of %s was committed, but the sink holds nothing of it: it was restored or replaced; reading again from the earliest record",
			c.at, name)}
	case c.at > hole:
		return Decision{Position: hole, Alarm: fmt.Sprintf(
			"the committed position %d of %s is ahead of what the sink holds (%d): %s; reading again from %d",
			c.at, name, hole, whyAhead(a, name, c), hole)}
	case c.at >= 0 && c.at < hole && !c.ours:
		return Decision{Position: hole, Warning: fmt.Sprintf(
			"somebody else has committed position %d of %s, but the sink is at %d, so reading goes on there. To read records again, use twg reset",
			c.at, name, hole)}
	case cov.End() > 0 || c.at >= 0:
		return Decision{Position: hole}
	}
	return Decision{Resolve: initial(a, c.foreign)}
}

// whyAhead names what makes a commit of twg's lead the store.
func whyAhead(a sdk.Assignment, name sdk.Stream, c committed) string {
	if c.at == a.Committed && isNamed(a) != (Uncut(name.Incarnation) != "") {
		return "the topic has lost or gained its id since then, so it counts as another stream and records may be stored twice, or the sink was restored, replaced or emptied"
	}
	return "the sink has failed over or was restored, replaced or emptied, or with Kafka a pipeline with another sink has used the group"
}

// AfterAll starts a stream that cannot be reread above everything that raw holds. A
// position in a hole would be reused for a different record, and a held one would be
// mistaken for a duplicate. The holes are records lost in flight during a crash.
// used is how far others know the stream.
func AfterAll(s sdk.Stream, cov *coverage.Set, used int64) Decision {
	end := max(End(cov), used)
	d := Decision{Position: end, Lost: GapVoids(cov, 0, end)}
	switch {
	case end > End(cov):
		d.Alarm = Forgotten(s, End(cov), end)
	case len(d.Lost) > 0:
		d.Alarm = fmt.Sprintf("positions [%d,%d) of %s, and perhaps more below %d, were on their way when the source, the sink or the host ended, and cannot be had again",
			d.Lost[0].From, d.Lost[0].Next, s, d.Position)
	}
	return d
}

// Forgotten is the alarm about lost records of a stream that cannot be reread.
func Forgotten(s sdk.Stream, from, next int64) string {
	return fmt.Sprintf("the gating sink lacks positions [%d,%d) of %s, which were delivered before and cannot be had again: it was restored or replaced, or has their rows without their positions, as a renamed table does. A secondary that lacks them cannot get them either", from, next, s)
}

// initial returns the query for a stream with no stored position.
func initial(a sdk.Assignment, foreign bool) *sdk.Query {
	q := &sdk.Query{Stream: a.Stream, At: a.Initial, TimestampMS: a.TimestampMS}
	if foreign {
		q.At = sdk.StartEarliest
	}
	return q
}

// Resolved completes a decision with the position that the source found. Unless that is
// lasting, it is recorded even if it skips nothing: after a restart the source might find
// a later one, and what lies between would be lost without an alarm.
func (d Decision) Resolved(position int64) Decision {
	if d.Seeks() {
		return d.seekWithin(position)
	}
	if d.atMost != nil {
		position = min(position, *d.atMost)
	}
	d.Position, d.Resolve = position, nil
	switch {
	case d.CommitFirst:
	case d.anew:
		d.Void = BeginsAnew(position)
	case position > 0 || !d.Lasting:
		d.Void = Begins(position)
	}
	return d
}

// decidedAtZero says that a start was decided at position 0. The last position,
// which no log reaches, stands for it.
func decidedAtZero() coverage.Void {
	return coverage.Void{Interval: coverage.Interval{From: sdk.MaxPosition - 1, Next: sdk.MaxPosition}, Reason: coverage.BeforeStart}
}

// AtCut is where the successor of a stream whose log was cut starts: at the
// cut, since what lies below belongs to the stream before. Where the source only
// knows that the log is another one, everything that it has now is read. A void
// makes the successor known to the next start.
func AtCut(a sdk.Assignment, g sdk.Gap, cov *coverage.Set) Decision {
	switch {
	case isKnown(cov): // decided already
		return Decision{Position: cov.FirstHole()}
	case g.Cause != sdk.GapDiverged:
		return Decision{Resolve: &sdk.Query{Stream: a.Stream, At: sdk.StartEarliest}, CommitFirst: cov == nil, anew: true}
	case cov == nil:
		return Decision{Position: g.Available, CommitFirst: true}
	}
	return Decision{Position: g.Available, Void: Begins(g.Available)}
}

// Begins is the void that says that a stream begins at a position.
func Begins(position int64) coverage.Void {
	if position == 0 {
		return decidedAtZero()
	}
	return coverage.Void{Interval: coverage.Interval{Next: position}, Reason: coverage.BeforeStart}
}

// BeginsAnew is Begins for a successor that does not continue the stream before it: one
// that was reset to the beginning or past what was read, or whose log is another one.
func BeginsAnew(position int64) coverage.Void {
	v := Begins(position)
	if position > 0 {
		v.Reason = coverage.Seek
	}
	return v
}

// GapVoids are the parts of a gap [wanted, available) that raw lacks.
func GapVoids(cov *coverage.Set, wanted, available int64) []coverage.Void {
	var vs []coverage.Void
	for _, i := range cov.Holes(coverage.Interval{From: wanted, Next: available}) {
		vs = append(vs, coverage.Void{Interval: i, Reason: coverage.Retention})
	}
	return vs
}
