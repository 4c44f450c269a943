package login

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

// issuer gets tokens for client credentials. All connections share one token.
type issuer struct {
	config clientcredentials.Config
	now    func() time.Time

	mu             sync.Mutex
	current        string
	expires, askAt time.Time
	doubted        time.Time // when the first login began that none has followed with success
	failure        error     // of the last request
}

const (
	askAgainAfter = time.Second
	// doubtFor is how long logins may fail before the token is taken for revoked. A
	// mechanism is not told of every refusal, so the lack of a success stands for one.
	doubtFor = 10 * time.Second
)

func (s *SASL) issuer() *issuer {
	i := &issuer{now: time.Now, config: clientcredentials.Config{ClientID: s.ClientID, ClientSecret: s.ClientSecret, TokenURL: s.TokenURL, Scopes: s.Scopes}}
	if s.Audience != "" {
		i.config.EndpointParams = url.Values{"audience": {s.Audience}}
	}
	return i
}

// token renews the token after three quarters of its life. If that fails, the
// old one serves until it expires.
func (i *issuer) token(ctx context.Context) (string, error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if !i.now().Before(i.askAt) || !i.doubted.IsZero() && i.now().Sub(i.doubted) >= doubtFor {
		i.doubted = time.Time{}
		i.renew(ctx)
	}
	if i.failure != nil && !i.now().Before(i.expires) {
		return "", i.failure
	}
	if i.doubted.IsZero() {
		i.doubted = i.now()
	}
	return i.current, nil
}

func (i *issuer) accepted() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.doubted = time.Time{}
}

func (i *issuer) renew(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	t, err := i.config.Token(ctx)
	if err != nil {
		i.fail(tokenError(err))
		return
	}
	life := lifetime(t)
	i.current, i.failure = t.AccessToken, nil
	i.expires, i.askAt = i.now().Add(life), i.now().Add(life/4*3)
}

// fail asks again rarely while the old token serves, since logins wait for a silent issuer.
func (i *issuer) fail(err error) {
	left := i.expires.Sub(i.now())
	if left > 0 && i.failure == nil {
		slog.Warn("the token cannot be renewed; the old one stays in use", "expires_in", left.Round(time.Second).String(), "error", err)
	}
	i.failure, i.askAt = err, i.now().Add(max(askAgainAfter, left/2))
}

// tokenError leaves out the answer's body and the URL: either may hold a secret.
func tokenError(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return fmt.Errorf("%w: sasl.token_url: %v", ErrIssuerDown, e.Err)
	}
	e, ok := errors.AsType[*oauth2.RetrieveError](err)
	if !ok && strings.HasPrefix(err.Error(), "oauth2: cannot fetch token") { // the cause is not wrapped
		return fmt.Errorf("%w: the answer of sasl.token_url breaks off", ErrIssuerDown)
	}
	if !ok {
		return unusable("the answer of sasl.token_url holds no token; check that it is the token endpoint")
	}
	if isOutage(e.Response.StatusCode) {
		return fmt.Errorf("%w: sasl.token_url answers with status %d", ErrIssuerDown, e.Response.StatusCode)
	}
	return unusable("sasl.token_url answers with status %d, error %.40q; check client_id, client_secret and scopes", e.Response.StatusCode, e.ErrorCode)
}

func isOutage(status int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout
}
