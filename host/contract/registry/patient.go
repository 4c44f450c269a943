package registry

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"
)

// A request, with all its attempts, has requestTimeout for its answer, and as long again
// after each progressBytes. So a large schema gets over a slow link, and a trickle ends.
const (
	requestTimeout = 10 * time.Second
	progressBytes  = 16 << 10
)

var errStalled = fmt.Errorf("less than %d KiB arrived in %s", progressBytes>>10, requestTimeout)

// patient gives up a request that makes no progress.
type patient struct{ next http.RoundTripper }

func (p patient) RoundTrip(req *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(req.Context())
	body := &watchedBody{cancel: cancel, timer: time.AfterFunc(requestTimeout, func() { cancel(errStalled) })}
	answer, err := p.next.RoundTrip(req.WithContext(ctx))
	if err != nil {
		body.end()
		return nil, err
	}
	body.ReadCloser, answer.Body = answer.Body, body
	return answer, nil
}

type watchedBody struct {
	io.ReadCloser
	timer   *time.Timer
	cancel  context.CancelCauseFunc
	arrived int // since the timer was set
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.arrived += n; b.arrived >= progressBytes {
		b.arrived = 0
		b.timer.Reset(requestTimeout)
	}
	return n, err
}

func (b *watchedBody) Close() error {
	defer b.end()
	return b.ReadCloser.Close()
}

func (b *watchedBody) end() {
	b.timer.Stop()
	b.cancel(nil)
}
