package pipeline

import (
	"sync"
	"sync/atomic"
)

// mailbox is the loop's queue of functions. Posting never blocks: credit, the
// batches in flight and the number of streams bound what can be posted.
type mailbox struct {
	mu   sync.Mutex
	q    []func()
	wake chan struct{}
	// served counts finished functions, so that the watchdog can tell a busy loop
	// from a hung one.
	served atomic.Uint64
}

func newMailbox() *mailbox { return &mailbox{wake: make(chan struct{}, 1)} }

func (m *mailbox) post(f func()) {
	m.mu.Lock()
	m.q = append(m.q, f)
	m.mu.Unlock()
	signal(m.wake)
}

// nudge makes the loop check what is due.
func (m *mailbox) nudge() { m.post(func() {}) }

// serve runs everything that has been posted.
func (m *mailbox) serve() {
	for _, f := range m.take() {
		f()
		m.served.Add(1)
	}
}

func (m *mailbox) take() []func() {
	m.mu.Lock()
	defer m.mu.Unlock()
	q := m.q
	m.q = nil
	return q
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
