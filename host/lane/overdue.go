package lane

import "time"

// overdue reports whether a batch has waited too long for its receipt. A sink
// that has failed gets no time to fill a file, since only a receipt shows that
// it works again. l.mu is held.
func (l *Lane) overdue(ses *session) bool {
	if l.cfg.FileAge == 0 || l.cfg.DurableFlush || !l.stat.Failing.IsZero() && !ses.took {
		return time.Since(ses.oldest) >= l.cfg.MaxAckDelay
	}
	limit := l.cfg.FileAge + l.cfg.MaxAckDelay
	if time.Since(ses.oldest) >= limit {
		ses.oldest = ses.oldestUnasked() // the sink may have answered that batch by itself
	}
	return time.Since(ses.oldest) >= limit
}

func (s *session) oldestUnasked() time.Time {
	oldest := time.Now()
	for seq, p := range s.sent {
		if seq > s.flushed && p.at.Before(oldest) {
			oldest = p.at
		}
	}
	return oldest
}
