package registry

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
)

// Every error of a request wraps one of these.
var (
	// ErrNotFound is the registry's own word that it has no such thing.
	ErrNotFound = errors.New("not found")
	// ErrUnavailable may pass by itself.
	ErrUnavailable = errors.New("no usable answer")
	// ErrRejected needs other settings, here or at the registry.
	ErrRejected = errors.New("rejected")
)

// explain does not wrap err, whose text a server has written.
func (c *Client) explain(what string, err error) error {
	if err == nil {
		return nil
	}
	kind, advice := ErrUnavailable, ""
	said := c.printable(err.Error())
	if answer, ok := errors.AsType[*sr.ResponseError](err); ok {
		advice, kind = classify(answer)
		said = fmt.Sprintf("HTTP %d: %s", answer.StatusCode, said)
	} else if failedHandshake(err) {
		kind, advice = ErrRejected, "; check ca_file, cert_file and key_file"
	}
	return fmt.Errorf("%s: %s: %w (%s)%s", c.name, what, kind, said, advice)
}

// classify trusts a 404 only with the code for a subject, a version or a schema:
// a proxy without a backend says 404 too.
func classify(answer *sr.ResponseError) (advice string, kind error) {
	switch status := answer.StatusCode; {
	case status == http.StatusNotFound && answer.ErrorCode >= 40401 && answer.ErrorCode <= 40403:
		return "", ErrNotFound
	case transient(status):
		return "", ErrUnavailable
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return "; check the credentials and their permissions, and restart twg if the password or token has changed", ErrRejected
	}
	return "; check that the url is that of a registry with Confluent's API", ErrRejected
}

func failedHandshake(err error) bool {
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	return untrusted || strings.Contains(err.Error(), "remote error: tls") // the alert's type is not exported
}

// printable makes one short line without credentials, which a server may echo.
func (c *Client) printable(text string) string {
	for _, secret := range c.secrets {
		text = strings.ReplaceAll(text, secret, "(sensitive)")
	}
	words := strings.FieldsFunc(fmt.Sprintf("%.300s", text), func(r rune) bool { return r <= ' ' || r > '~' })
	return strings.Join(words, " ")
}
