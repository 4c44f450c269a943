package source

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
)

// explain is an error with its advice.
func explain(err error) string { return plain{err}.Error() + hintFor(err) }

// blame replaces a timeout by its cause, if a login is still waiting for credentials.
func (r *reader) blame(err error) error {
	if cause := r.logins.Awaited(); cause != nil && isTimeout(err) {
		return cause
	}
	return err
}

// hintFor is the advice as the end of a message. It is empty for an outage that speaks for itself.
func hintFor(err error) string {
	_, unresolved := errors.AsType[*net.DNSError](err)
	switch rule := ruleFor(err); {
	case rule != outage:
		return rule.hint()
	case unresolved:
		return " (check the name and the name servers)"
	case isTimeout(err):
		return " (check that the brokers are neither frozen nor overloaded, that the name servers answer, and that no firewall or wrong MTU drops packets)"
	}
	return ""
}

func isTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}

// plain is an error without Go's words for a deadline, which tell a person nothing.
type plain struct{ error }

func (e plain) Unwrap() error { return e.error }

func (e plain) Error() string {
	return strings.ReplaceAll(e.error.Error(), context.DeadlineExceeded.Error(), "timed out")
}

// plainValues makes the errors among a log line's values plain.
func plainValues(values []any) []any {
	values = slices.Clone(values)
	for i, v := range values {
		if err, ok := v.(error); ok {
			values[i] = plain{err}
		}
	}
	return values
}
