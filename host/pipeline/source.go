package pipeline

import (
	"context"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// source is one session with the source plugin, from Open to Fail or Close.
type source struct {
	life      context.Context // ends with the source
	cancel    context.CancelFunc
	credit    *credit
	began     time.Time
	delivered bool // at least one batch; owned by the loop

	// attached is closed once it may open.
	attached chan struct{}
	// opened is closed once reader is set.
	opened chan struct{}
	reader sdk.Reader

	failOnce sync.Once
	failed   chan struct{}
	err      error // set before failed is closed
}

func newSource(ctx context.Context) *source {
	src := &source{credit: newCredit(), began: time.Now(), attached: make(chan struct{}), opened: make(chan struct{}), failed: make(chan struct{})}
	src.life, src.cancel = context.WithCancel(ctx)
	return src
}

// isOpen reports whether reader may be used. A nil source is not open.
func (s *source) isOpen() bool {
	if s == nil {
		return false
	}
	select {
	case <-s.opened:
		return true
	default:
		return false
	}
}

// worked reports whether the source has delivered a batch or, since there may be
// nothing to read, has at least stayed open for a while.
func (s *source) worked() bool {
	return s.delivered || s.isOpen() && time.Since(s.began) >= 2*healthyAfter
}

// grant gives the source credit, wherever it keeps it.
func (s *source) grant(n int64) {
	if g, ok := s.reader.(sdk.CreditGranter); ok {
		g.Grant(n)
		return
	}
	s.credit.add(n)
}

func (s *source) drop(runs ...uint64) error {
	ctx, cancel := context.WithTimeout(s.life, closeTimeout)
	defer cancel()
	return s.reader.Drop(ctx, runs)
}

// fail ends the source. It is safe to call from any goroutine.
func (s *source) fail(err error) {
	s.failOnce.Do(func() {
		s.err = err
		close(s.failed)
	})
}
