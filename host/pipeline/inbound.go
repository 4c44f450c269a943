package pipeline

import "time"

// inbound owns the current source, its topics and its history of failures.
type inbound struct {
	*env
	src    *source // nil between a failure and the next attempt
	next   *source // waits to be attached
	topics topics

	readAgain bool // catching up takes another source; see noteRevokedLoss

	restarts     int
	err          error     // why the last source ended, until a new one is seen to work
	failingSince time.Time // the first failure since a source last worked
	retryAt      time.Time
}

// current returns the source whose events count, or nil.
func (in *inbound) current() *source { return in.src }

func (in *inbound) attachNext() {
	in.src, in.next, in.readAgain, in.topics = in.next, nil, false, topics{}
	close(in.src.attached)
}

// detach records why src ended and reports whether it was the current source. One
// that opened but delivered nothing counts as having been down all along.
func (in *inbound) detach(src *source, err error, retryAt time.Time) bool {
	in.retryAt = retryAt
	if in.src != src {
		return false
	}
	in.src, in.err = nil, err
	in.restarts++
	if in.failingSince.IsZero() || src.worked() {
		in.failingSince = time.Now()
	}
	return true
}

// works reports whether the source shows signs of life. Being open is not enough,
// because some sources open before they have reached their server.
func (in *inbound) works(hasStreams bool) bool {
	return in.src.isOpen() && (hasStreams || len(in.topics.list) > 0 || in.src.worked())
}

func (in *inbound) report(s *Status, hasStreams bool) {
	o := &s.Observed
	s.SourceRestarts, o.SourceOpen = in.restarts, in.src.isOpen()
	if in.works(hasStreams) {
		in.err = nil
	}
	if in.err != nil {
		o.SourceError, o.SourceSince = in.err, in.failingSince
	}
	o.Pending, o.Absent = in.topics.describe(in.topics.isPending), in.topics.describe(isAbsent)
	o.PendingSince, o.AbsentSince = in.topics.pendingSince, in.topics.absentSince
}
