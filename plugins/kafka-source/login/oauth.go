package login

import (
	"context"
	"net"
	"net/url"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"

	"github.com/twg-io/twg/sdk"
)

func (s *SASL) bearer() sasl.Mechanism {
	if s.TokenFile != "" {
		return s.sending(s.fileToken)
	}
	return s.issuedBy(s.issuer())
}

func (s *SASL) issuedBy(i *issuer) sasl.Mechanism { return reporting{s.sending(i.token), i.accepted} }

func (s *SASL) sending(token func(context.Context) (string, error)) sasl.Mechanism {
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

// reporting is a mechanism that tells of each login that succeeds.
type reporting struct {
	sasl.Mechanism
	accepted func()
}

func (m reporting) Authenticate(ctx context.Context, host string) (sasl.Session, []byte, error) {
	session, first, err := m.Mechanism.Authenticate(ctx, host)
	return reportingSession{session, m.accepted}, first, err
}

type reportingSession struct {
	sasl.Session
	accepted func()
}

func (s reportingSession) Challenge(answer []byte) (bool, []byte, error) {
	done, next, err := s.Session.Challenge(answer)
	if done && err == nil {
		s.accepted()
	}
	return done, next, err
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
