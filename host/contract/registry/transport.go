package registry

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
)

const (
	attempts     = 3
	firstPause   = 200 * time.Millisecond
	longestPause = 4 * time.Second
	maxRedirects = 5
)

func network(r spec.Registry) (http.RoundTripper, error) {
	n := &renewing{registry: r}
	_, err := n.current()
	return n, err
}

// renewing starts over with new connections when ca_file has changed.
type renewing struct {
	registry  spec.Registry
	mu        sync.Mutex
	transport *http.Transport
}

func (n *renewing) RoundTrip(req *http.Request) (*http.Response, error) {
	transport, _ := n.current() // while a file is being replaced, the last one serves
	return transport.RoundTrip(req)
}

func (n *renewing) current() (*http.Transport, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	config, err := tlsConfig(n.registry)
	if err == nil && (n.transport == nil || !n.transport.TLSClientConfig.RootCAs.Equal(config.RootCAs)) {
		n.transport = &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: config, IdleConnTimeout: 10 * time.Second}
	}
	return n.transport, err
}

// sameOrigin keeps credentials from following a redirect elsewhere.
func sameOrigin(next *http.Request, earlier []*http.Request) error {
	if first := earlier[0].URL; next.URL.Scheme != first.Scheme || next.URL.Host != first.Host || len(earlier) > maxRedirects {
		return errors.New("the registry redirects elsewhere; set the url to its final address")
	}
	return nil
}

// retrying repeats requests that found the registry busy, and bounds the answer.
type retrying struct{ next http.RoundTripper }

func (r retrying) RoundTrip(req *http.Request) (*http.Response, error) {
	for attempt := 1; ; attempt++ {
		answer, err := r.next.RoundTrip(req)
		if err != nil {
			return nil, err
		}
		if attempt == attempts || !transient(answer.StatusCode) {
			answer.Body = http.MaxBytesReader(nil, answer.Body, maxBytes)
			return answer, nil
		}
		answer.Body.Close()
		select {
		case <-time.After(pause(attempt, answer.Header)):
		case <-req.Context().Done():
			return nil, context.Cause(req.Context())
		}
	}
}

func transient(status int) bool {
	return status == http.StatusTooManyRequests || status == http.StatusRequestTimeout || status >= 500
}

func pause(attempt int, h http.Header) time.Duration {
	seconds, _ := strconv.ParseUint(h.Get("Retry-After"), 10, 16)
	return min(max(firstPause<<(attempt-1), time.Duration(seconds)*time.Second), longestPause)
}
