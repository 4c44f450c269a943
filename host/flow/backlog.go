package flow

import "time"

const (
	// A backlog that is back within refilledIn shows a source with speed to spare.
	refilledIn = time.Second
	// One that comes back later, but within burstyFor, shows a sink that pauses and then
	// runs dry. It needs a buffer, and gets the whole budget for that long.
	burstyFor = time.Minute
)

// Backlog follows whether batches pile up before the sink. Not safe for concurrent use.
type Backlog struct {
	is        bool
	withheld  bool
	until     time.Time // when there last was one, or the source had no credit for one
	freeUntil time.Time

	reviewed time.Time
	lasted   time.Duration // since reviewed
	standing bool
}

// Observe takes whether there is a backlog, and reports whether the source should wait for it.
func (b *Backlog) Observe(now time.Time, is bool) (wait bool) {
	since := now.Sub(b.until)
	switch {
	case b.is:
		b.lasted, b.until = b.lasted+since, now
	case b.withheld:
		b.until = now
	case is:
		if b.until = now; refilledIn < since && since < burstyFor {
			b.freeUntil = now.Add(burstyFor)
		}
	}
	b.is = is
	return is && now.After(b.freeUntil)
}

// Withhold takes whether the budget keeps the source waiting from now on. A queue that
// is short for that reason, as during the warm-up, says nothing about the source's speed.
func (b *Backlog) Withhold(is bool) { b.withheld = is }

// Review ends a period for Standing.
func (b *Backlog) Review(now time.Time) {
	b.Observe(now, b.is)
	b.standing = b.lasted > now.Sub(b.reviewed)/4
	b.reviewed, b.lasted = now, 0
}

// Standing reports whether the last period had a backlog for longer than it takes
// a large record to pass.
func (b *Backlog) Standing() bool { return b.standing }
