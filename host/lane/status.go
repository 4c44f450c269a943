package lane

import "time"

// Status is a snapshot of a lane. Counters start with the process.
type Status struct {
	Name      string
	Follows   bool  // as in Config
	Buffered  int64 // bytes
	Open      bool  // whether a session is open
	Closed    bool  // the lane has ended, and closed a session that was open
	Delivered int64 // rows that the sink answered
	Unflushed int64 // positions that it has and may lose: not coverage yet
	Sheds     int64 // batches that found no room
	ShedRows  int64
	SetAside  int64 // rows rejected permanently
	GivenUp   int64 // rows left to recovery after repeated refusals or crashes
	// Unanswered counts rows that were in flight when the lane ended. Recovery leaves
	// them alone until their streams are assigned again.
	Unanswered int64
	Restarts   int64
	Err        error // why the last session ended
	// Failing is when the latest series of session failures began.
	Failing time.Time
	// Retry is when the next session is opened, after one has failed.
	Retry time.Time
}

// Status returns a snapshot of the lane.
func (l *Lane) Status() Status {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.stat
	s.Buffered, s.Open = l.bytes, l.ses != nil
	if l.ses != nil {
		s.Unflushed = l.ses.written.positions()
	}
	return s
}
