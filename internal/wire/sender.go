package wire

import "sync"

// sender lets several goroutines send on one stream. A send blocks only while
// the other side does not read, which it always does while it lives.
type sender struct {
	mu      sync.Mutex
	msg     func(any) error
	bypass  *bypass
	stopped bool
}

func (s *sender) send(m any) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	batch, ok := m.(*outgoing)
	switch {
	case !ok:
		return s.msg(m)
	case s.stopped:
		batch.release()
		return errClosed
	}
	return s.bypass.send(s.msg, batch)
}

// sendStop sends the message that no batch may follow.
func (s *sender) sendStop(m any) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
	return s.msg(m)
}
