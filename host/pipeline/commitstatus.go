package pipeline

import "time"

// commitStats counts commit requests.
type commitStats struct {
	total, failures int64
	err             error // of the latest request
	failingSince    time.Time
}

func (s *commitStats) add(err error) {
	s.total++
	s.err = err
	if err != nil {
		s.failures++
	}
	trackSince(&s.failingSince, err != nil)
}

func (cm *committer) report(o *Observed) {
	o.Uncommitted = cm.since
	o.Commits, o.CommitFailures = cm.stats.total, cm.stats.failures
	o.CommitError, o.CommitSince = cm.stats.err, cm.stats.failingSince
}
