// Package login turns the tls and sasl settings into authenticated connections.
// Credentials are looked up for each new connection, so that renewed ones take
// effect without a restart.
package login

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/twg-io/twg/sdk"
)

// ErrCredentials marks credentials that are missing, expired or refused by
// whoever issues them.
var ErrCredentials = errors.New("no usable credentials")

// ErrIssuerDown marks an outage of the service that issues credentials.
var ErrIssuerDown = errors.New("no answer from the issuer of credentials")

const (
	// attemptTimeout bounds one dial, or one request for credentials.
	attemptTimeout = 10 * time.Second
	maxFileBytes   = 4 << 20
)

func unusable(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrCredentials, fmt.Sprintf(format, args...))
}

// readFile reads the file that a setting names.
func readFile(setting, path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, unusable("%s: %v", setting, err)
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, maxFileBytes+1))
	if err != nil {
		return nil, unusable("%s: %v", setting, err)
	}
	if len(b) > maxFileBytes {
		return nil, unusable("%s: %s is larger than %d MiB", setting, path, maxFileBytes>>20)
	}
	return b, nil
}

func mistake(summary, detail string, path ...string) sdk.Diagnostics {
	return sdk.Diagnostics{{Severity: sdk.SeverityError, Path: path, Summary: summary, Detail: detail}}
}

func warning(summary, detail string, path ...string) sdk.Diagnostics {
	return sdk.Diagnostics{{Severity: sdk.SeverityWarning, Path: path, Summary: summary, Detail: detail}}
}
