package pipeline

import "time"

// endHistory is an evenly thinned record of the ends that were reported or read.
type endHistory struct {
	seen []endAt       // at least step apart
	step time.Duration // grows with the time that seen spans
	last endAt
}

type endAt struct {
	at  time.Time
	end int64
}

// maxEnds bounds the history. When it is full every other entry is dropped, which
// keeps a lag's age accurate to about a thirtieth.
const maxEnds = 64

func (e *endHistory) add(at time.Time, end int64) {
	if e.last.end >= end && !e.last.at.IsZero() {
		return
	}
	e.last = endAt{at, end}
	n := len(e.seen)
	if n > 0 && at.Sub(e.seen[n-1].at) < e.step {
		return
	}
	if n == maxEnds {
		for i := range maxEnds / 2 {
			e.seen[i] = e.seen[2*i]
		}
		e.seen = e.seen[:maxEnds/2]
		e.step = e.last.at.Sub(e.seen[0].at) / (maxEnds / 2)
	}
	e.seen = append(e.seen, e.last)
}

// lower takes back what was seen above end, such as a file's unfinished line.
func (e *endHistory) lower(end int64) {
	e.last.end = min(e.last.end, end)
	for i := range e.seen {
		e.seen[i].end = min(e.seen[i].end, end)
	}
}

// passed returns when the end was first seen above position, or zero if it never was.
func (e *endHistory) passed(position int64) time.Time {
	for len(e.seen) > 0 && e.seen[0].end <= position {
		e.seen = e.seen[1:]
	}
	switch {
	case len(e.seen) > 0:
		return e.seen[0].at
	case e.last.end > position:
		e.step = 0
		return e.last.at
	}
	e.step = 0
	return time.Time{}
}

// lagAge estimates the age of the oldest uncommitted record from the reported ends
// and the records' timestamps. It is negative if the end is unknown.
func (st *stream) lagAge(now time.Time, lagFrom, end, waitingMS int64) time.Duration {
	if end < 0 {
		return -1
	}
	since := st.ends.passed(lagFrom)
	if end <= lagFrom || since.IsZero() {
		return 0
	}
	age := now.Sub(since)
	if waitingMS > 0 {
		age = max(age, now.Sub(time.UnixMilli(waitingMS)))
	}
	return max(age, 0)
}
