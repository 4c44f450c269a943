package login

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/twg-io/twg/sdk"
)

func (s *SASL) bearer() sasl.Mechanism {
	token := s.fileToken
	if s.TokenFile == "" {
		token = s.issuer().token
	}
	return oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
		text, err := token(ctx)
		return oauth.Auth{Token: text, Extensions: s.Extensions}, err
	})
}

func (s *SASL) fileToken(context.Context) (string, error) {
	b, err := readFile("sasl.token_file", s.TokenFile)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(string(b))
	if token == "" || strings.ContainsFunc(token, func(c rune) bool { return c <= ' ' || c == '"' }) {
		return "", unusable("sasl.token_file: %s must hold one token and nothing else", s.TokenFile)
	}
	return token, nil
}

// issuer gets tokens for client credentials. All connections share one token.
type issuer struct {
	config clientcredentials.Config
	now    func() time.Time

	mu             sync.Mutex
	current        string
	expires, askAt time.Time
	failure        error // of the last request
}

const (
	// assumedLifetime is that of a token whose issuer names none.
	assumedLifetime = time.Minute
	askAgainAfter   = time.Second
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
	if !i.now().Before(i.askAt) {
		i.renew(ctx)
	}
	if i.failure != nil && !i.now().Before(i.expires) {
		return "", i.failure
	}
	return i.current, nil
}

func (i *issuer) renew(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	t, err := i.config.Token(ctx)
	if err != nil {
		i.failure, i.askAt = tokenError(err), i.now().Add(askAgainAfter)
		return
	}
	life := assumedLifetime
	if !t.Expiry.IsZero() {
		life = time.Until(t.Expiry)
	}
	i.current, i.failure = t.AccessToken, nil
	i.expires, i.askAt = i.now().Add(life), i.now().Add(life/4*3)
}

// tokenError leaves out the answer's body and the URL: either may hold a secret.
func tokenError(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return fmt.Errorf("%w: sasl.token_url: %v", ErrIssuerDown, e.Err)
	}
	e, ok := errors.AsType[*oauth2.RetrieveError](err)
	if !ok {
		return unusable("the answer of sasl.token_url holds no token; check that it is the token endpoint")
	}
	if isOutage(e.Response.StatusCode) {
		return fmt.Errorf("%w: sasl.token_url answers with status %d", ErrIssuerDown, e.Response.StatusCode)
	}
	return unusable("sasl.token_url answers with status %d, error %.40q; check client_id, client_secret and scopes", e.Response.StatusCode, e.ErrorCode)
}

func isOutage(status int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests
}

func (s *SASL) checkTokenURL() sdk.Diagnostics {
	u, err := url.Parse(s.TokenURL)
	switch {
	case s.TokenURL == "":
	case err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http":
		return mistake("Not a token endpoint", "Write a URL without user or password, like https://login.example.com/oauth2/token.", "sasl", "token_url")
	case u.Scheme == "http" && u.Hostname() != "localhost" && !net.ParseIP(u.Hostname()).IsLoopback():
		return warning("Client secret sent in the clear", "Use https for token_url.", "sasl", "token_url")
	}
	return nil
}

// What RFC 7628 allows in an extension.
var extensionName, extensionValue = regexp.MustCompile(`^[A-Za-z]+$`), regexp.MustCompile(`^[ -~]+$`)

func (s *SASL) checkExtensions() sdk.Diagnostics {
	for name, value := range s.Extensions {
		if name == "auth" || !extensionName.MatchString(name) || !extensionValue.MatchString(value) {
			return mistake("Not a SASL extension", `A name has only letters and is not "auth"; a value is printable ASCII.`, "sasl", "extensions")
		}
	}
	return nil
}
