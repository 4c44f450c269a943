package source

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/sdk"
)

// door is a broker's listener that a test can shut.
type door struct {
	net.Listener
	shut       atomic.Bool
	advertised net.Addr
	conns      sync.Map
}

func (d *door) Addr() net.Addr { return cmp.Or(d.advertised, d.Listener.Addr()) }

func (d *door) Accept() (net.Conn, error) {
	for {
		conn, err := d.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if d.conns.Store(conn, nil); !d.shut.Load() {
			return conn, nil
		}
		conn.Close()
	}
}

// hangUp shuts the door and ends the connections that came through it.
func (d *door) hangUp() {
	d.shut.Store(true)
	for conn := range d.conns.Range {
		conn.(net.Conn).Close()
	}
}

func newDoor(t *testing.T) *door {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return &door{Listener: l}
}

// behind gives each broker one of the doors.
func behind(doors ...*door) kfake.Opt {
	return kfake.ListenFn(func(string, string) (net.Listener, error) {
		d := doors[0]
		doors = doors[1:]
		return d, nil
	})
}

func TestOneBrokerRefusesWhileAnotherRestarts(t *testing.T) {
	s := together(t)
	defer s.wait()
	for _, code := range []*kerr.Error{kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism} {
		s.run(code.Message, func(t *testing.T) {
			refusing := newBrokerSASL(t)
			refusing.ControlKey(int16(kmsg.SASLAuthenticate), func(r kmsg.Request) (kmsg.Response, error, bool) {
				refusing.KeepControl()
				resp := r.ResponseKind().(*kmsg.SASLAuthenticateResponse)
				resp.ErrorCode = code.Code
				return resp, nil, true
			})
			set := refusing.settings("g", "t")
			set.StartupTimeout, set.SASL = time.Hour, &login.SASL{Mechanism: "plain", User: new("user"), Password: new("secret")}
			_ = newHost(t).open(set).untilFailure(sdk.KindFatal, code.Message, "sasl")

			restarting := newDoor(t)
			restarting.shut.Store(true)
			b := newBroker(t, behind(restarting), kfake.EnableSASL(), kfake.Superuser("PLAIN", "user", "secret"), kfake.SeedTopics(1, "t"))
			set.Brokers = slices.Concat(set.Brokers, b.brokers())
			h := newHost(t).open(set)
			h.untilWaiting(code.Message)
			restarting.shut.Store(false)
			h.until("a run", func() bool { return len(h.runs) == 1 })
			h.untilCalm()
		})
	}
}

// failedStart tries again with more time if a start has run out of it before it met
// any other error, as happens on a busy machine.
func failedStart(t *testing.T, set Settings) *host {
	t.Helper()
	for set.StartupTimeout = time.Second; ; set.StartupTimeout *= 4 {
		h := newHost(t).open(set)
		h.until("failure", func() bool { return len(h.failed) > 0 })
		if !errors.Is(h.failed[0], context.DeadlineExceeded) || set.StartupTimeout > 10*time.Second {
			return h
		}
	}
}

func TestWrongAdvertisedAddress(t *testing.T) {
	t.Parallel()
	right, wrong := newDoor(t), newDoor(t)
	wrong.shut.Store(true)
	go func() { _, _ = wrong.Accept() }()
	right.advertised = wrong.Addr()
	set := newBroker(t, behind(right), kfake.SeedTopics(1, "t")).settings("g", "t")
	set.Brokers, set.StartupTimeout = []string{right.Listener.Addr().String()}, time.Hour
	patient := newHost(t).open(set)
	_ = failedStart(t, set).untilFailure(sdk.KindRetryable, wrong.Addr().String(), "advertised.listeners")
	patient.untilWaiting(wrong.Addr().String(), "advertised.listeners")
}

func TestOneLeaderCannotBeReached(t *testing.T) {
	t.Parallel()
	far := newDoor(t)
	b := filled(t, kfake.NumBrokers(2), behind(newDoor(t), far))
	if err := b.MoveTopicPartition("t", 0, 1); err != nil {
		t.Fatal(err)
	}
	far.shut.Store(true)
	set := b.settings("", "t")
	set.Partitions = []string{"0"}
	h, s := manual(t, b, set)
	if err := h.startAt(s, newRun(), 0); err != nil {
		t.Fatal(err)
	}
	h.untilWaiting("broker 1 at "+far.Addr().String(), "advertised.listeners")
	far.shut.Store(false)
	h.untilRows(10)
	h.untilCalm()
}
