package source

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/sdk"
)

func TestAStartThatTimesOutReadsWell(t *testing.T) {
	t.Parallel()
	set := newBroker(t).settings("g", "t")
	set.StartupTimeout, set.Brokers = time.Second, silentAddresses(t, 1)
	for advice, sasl := range map[string]*login.SASL{
		"neither frozen": nil,
		"sasl.token_url": {Mechanism: "oauthbearer", TokenURL: "http://" + set.Brokers[0]},
	} {
		set.SASL = sasl
		if err := newHost(t).open(set).untilFailure(sdk.KindRetryable, "timed out", advice); strings.Contains(err.Error(), "context") {
			t.Error(err)
		}
	}
}

func TestFaultsOfTheNetworkComeWithAdvice(t *testing.T) {
	for want, err := range map[string]error{
		"MTU":              &net.OpError{Op: "read", Err: os.ErrDeadlineExceeded},
		"check the name":   &net.DNSError{Err: "no such host"},
		"url: timed out (": fmt.Errorf("%w: sasl.token_url: context deadline exceeded", login.ErrIssuerDown),
	} {
		if got := explain(err); !strings.Contains(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestSilenceIsNotBlamedOnALogin(t *testing.T) {
	for err, shown := range map[error]bool{io.EOF: true, os.ErrDeadlineExceeded: false} {
		said := new(linesOf)
		clientLog{slog.New(slog.NewTextHandler(said, nil)), new(sparse)}.Log(kgo.LogLevelWarn, "killing connection (is SASL missing?)", "err", err)
		if said.has("SASL") != shown {
			t.Errorf("%v: shown is %t", err, !shown)
		}
	}
}
