package source

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/sdk"
)

func TestAStartThatTimesOutReadsWell(t *testing.T) {
	t.Parallel()
	set := newBroker(t).settings("g", "t")
	set.StartupTimeout, set.Brokers = time.Second, silentAddresses(t, 1)
	set.SASL = &login.SASL{Mechanism: "oauthbearer", TokenURL: "http://" + set.Brokers[0]}
	if err := newHost(t).open(set).untilFailure(sdk.KindRetryable, "timed out", "neither frozen"); strings.Contains(err.Error(), "context") || strings.Contains(err.Error(), "sasl") {
		t.Error(err)
	}
}

func TestTheBrokersAreAwaitedFromTheOutset(t *testing.T) {
	t.Parallel()
	set := newBroker(t).settings("g", "t")
	set.StartupTimeout, set.Brokers = time.Hour, silentAddresses(t, 1)
	newHost(t).open(set).untilWaiting(set.Brokers[0], "no answer yet")
}

func TestASilentIssuerIsNotTakenForTheBrokers(t *testing.T) {
	t.Parallel()
	b := newBrokerSASL(t)
	b.ControlKey(int16(kmsg.SASLHandshake), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		return r.ResponseKind(), nil, true
	})
	set := b.settings("g", "t")
	set.SASL = &login.SASL{Mechanism: "oauthbearer", TokenURL: "http://" + silentAddresses(t, 1)[0]}
	set.StartupTimeout = metadataAttempt // the issuer's own timeout is longer
	if err := newHost(t).open(set).untilFailure(sdk.KindRetryable, "sasl.token_url: timed out"); strings.Contains(err.Error(), "frozen") {
		t.Error(err)
	}
}

func TestTimeoutsArePutInPlainWords(t *testing.T) {
	said := new(linesOf)
	r := &reader{set: &Settings{}, log: slog.New(slog.NewTextHandler(said, nil)), table: newTable()}
	_, err := r.commitFailed(sdk.Stream{Topic: "t"}, context.DeadlineExceeded)
	r.warn("ours", "", "error", context.DeadlineExceeded)
	clientLog{r.log, new(sparse)}.Log(kgo.LogLevelWarn, "the client's", "err", context.DeadlineExceeded)
	if said.has("deadline") || !strings.HasSuffix(err.Error(), "timed out") {
		t.Errorf("%v, or the log, speaks of a deadline", err)
	}
}

func TestSilentBrokersAreNotBlamedOnAnotherMember(t *testing.T) {
	pending := func(name, why string) sdk.Topic {
		return sdk.Topic{Name: name, Presence: sdk.TopicPending, Reason: why}
	}
	got := silenced([]sdk.Topic{there("t"), there("u"), pending("v", "no leader"), pending("t", "elsewhere"), pending("u", "elsewhere")}, map[string]string{"t": "silent", "v": "silent"})
	if want := []sdk.Topic{pending("t", "silent"), there("u"), pending("v", "no leader"), pending("u", "elsewhere")}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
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
