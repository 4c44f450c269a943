package plugins

import (
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	goplugin "github.com/hashicorp/go-plugin"

	"github.com/twg-io/twg/internal/wire"
	"github.com/twg-io/twg/sdk"
)

const handshakeForm = "1|1|unix|SOCKET|grpc|CERTIFICATE"

// checkHandshake says what is wrong with a plugin's first line. It explains a launch
// that has failed; go-plugin is what accepts the line. Only the line of another kind of
// program is fatal: a plugin that could not make its certificate may succeed next time.
func checkHandshake(line string) (sdk.Kind, error) {
	parts := strings.Split(line, "|")
	switch {
	case line == "":
		return sdk.KindRetryable, fmt.Errorf("its first line is empty; a plugin prints %s before anything else", handshakeForm)
	case len(parts) < 4 || parts[0] != fmt.Sprint(goplugin.CoreProtocolVersion):
		return sdk.KindFatal, fmt.Errorf("it is not a plugin: its first line is %q; a plugin prints %s before anything else, and logs to standard error", shorten(line), handshakeForm)
	case parts[1] != fmt.Sprint(wire.ProtocolVersion):
		return sdk.KindFatal, fmt.Errorf("it speaks version %s of the plugin protocol, this twg speaks version %d; use a plugin that was built for this twg", parts[1], wire.ProtocolVersion)
	case len(parts) < 6 || parts[2] != "unix" && parts[2] != "tcp" || parts[4] != "grpc":
		return sdk.KindRetryable, fmt.Errorf("its handshake is %q, but must have the form %s", shorten(line), handshakeForm)
	}
	return sdk.KindRetryable, checkCertificate(parts[5])
}

func checkCertificate(field string) error {
	if field == "" {
		return errors.New("its handshake has no certificate; it must serve TLS, and print its certificate behind the last |")
	}
	der, err := base64.RawStdEncoding.DecodeString(field)
	if err == nil {
		_, err = x509.ParseCertificate(der)
	}
	if err != nil {
		return fmt.Errorf("the certificate in its handshake must be DER in standard base64, on one line and without = at the end: %w", err)
	}
	return nil
}

func shorten(s string) string {
	if len(s) > 80 {
		return s[:80] + "..."
	}
	return s
}
