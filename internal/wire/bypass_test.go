package wire

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// cutConn ends after so many bytes in each direction. With stalled, a write hangs
// there until the connection is closed.
type cutConn struct {
	net.Conn
	toRead, toWrite int
	stalled         chan struct{}
}

func (c *cutConn) Read(p []byte) (int, error) {
	if c.toRead == 0 {
		return 0, io.EOF
	}
	n, err := c.Conn.Read(p[:min(len(p), c.toRead)])
	c.toRead -= n
	return n, err
}

func (c *cutConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p[:min(len(p), c.toWrite)])
	if c.toWrite -= n; err != nil || n == len(p) {
		return n, err
	}
	if c.stalled != nil {
		close(c.stalled)
		_, _ = c.Conn.Read(make([]byte, 1)) // a plugin writes nothing after the number
	}
	return n, io.ErrClosedPipe
}

// through makes c's bypasses go through cut, whatever the others of this run do.
func through(c *Client, cut cutConn) {
	dial := c.opt.DialBypass
	c.bypass.Store(true)
	c.opt.DialBypass = func(ctx context.Context) (_ net.Conn, err error) {
		cut := cut
		cut.Conn, err = dial(ctx)
		return &cut, err
	}
}

const numberBytes = 8

func TestASinkGetsNothingOfAPayloadThatIsCutShort(t *testing.T) {
	s, b := newStepSink(), numbered(t, 1, 1000)
	c := clientOf(t, s)
	through(c, cutConn{toRead: numberBytes, toWrite: b.Frame.Len() - 1})
	ses, _, failed := sessionFor(1)
	w, err := c.Sink(sdk.Capabilities{}).Open(t.Context(), ses)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Write(t.Context(), b); sdk.KindOf(err) != sdk.KindRetryable {
		t.Errorf("write: %v", err)
	}
	if err := receive(t, failed, "failure"); len(s.writes) > 0 {
		t.Errorf("the sink got a batch before %v", err)
	}
}

func TestTheHostHearsNothingAfterAPayloadThatIsCutShort(t *testing.T) {
	s, e, b := newScripted(), newEars(), numbered(t, 1, 1000)
	c := clientOf(t, s)
	through(c, cutConn{toRead: numberBytes + b.Frame.Len() - 1})
	r, err := c.Source().Open(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	r.(sdk.CreditGranter).Grant(1 << 20)
	ev := receive(t, s.opened, "open")
	_ = ev.Batch(t.Context(), b)
	ev.Ended([]uint64{7})
	if err := receive(t, e.failed, "failure"); !errors.Is(err, ErrConnection) || len(e.batches)+len(e.other) > 0 {
		t.Errorf("%v, after %d batches and %d other events", err, len(e.batches), len(e.other))
	}
}

func TestAReplayHandsOnNothingOfAPayloadThatIsCutShort(t *testing.T) {
	replayBatches = []*sdk.Batch{batchOf(t, orders, 0, 3, 100)}
	c := clientOf(t, &memoryStore{Sink: sinkThat(nil)})
	through(c, cutConn{toRead: numberBytes + replayBatches[0].Frame.Len() - 1})
	r, batches := c.Sink(sdk.Capabilities{Replayable: true}).(sdk.Replayer), 0
	_, err := r.Replay(t.Context(), sdk.Window{Stream: orders, Next: 3}, func(*sdk.Batch) error { batches++; return errors.New("handed on") })
	if !errors.Is(err, ErrConnection) || batches > 0 {
		t.Errorf("%v, after %d batches", err, batches)
	}
}

func TestAWriteThatIsStuckInTheBypassEndsWithItsSession(t *testing.T) {
	c, stalled, wrote := clientOf(t, newStepSink()), make(chan struct{}), make(chan error)
	through(c, cutConn{toRead: numberBytes, toWrite: 10, stalled: stalled})
	ses, _, _ := sessionFor(1)
	w, err := c.Sink(sdk.Capabilities{}).Open(t.Context(), ses)
	if err != nil {
		t.Fatal(err)
	}
	go func() { wrote <- w.Write(t.Context(), numbered(t, 1, 1000)) }()
	receive(t, stalled, "stall")
	w.Close(ended())
	if err := receive(t, wrote, "end of the write"); !errors.Is(err, errClosed) {
		t.Errorf("write: %v", err)
	}
}

func TestAStreamDoesWithoutABypassThatCannotBeHad(t *testing.T) {
	for name, dial := range map[string]func(context.Context) (net.Conn, error){
		"the socket is gone": func(context.Context) (net.Conn, error) { return nil, os.ErrNotExist },
		"no answer":          func(context.Context) (net.Conn, error) { near, _ := net.Pipe(); return near, nil },
	} {
		sink := sinkThat(func(_ context.Context, b *sdk.Batch) (sdk.Receipt, error) { return sdk.AllDurable(0, b), nil })
		inBubble(t, func() sdk.Plugin { return sink }, func(t *testing.T, c *Client) {
			c.bypass.Store(true)
			c.opt.DialBypass = dial
			ses, receipts, _ := sessionFor(1)
			w, err := c.Sink(sdk.Capabilities{}).Open(t.Context(), ses)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if err := errors.Join(w.Write(t.Context(), numbered(t, 1, 1000)), w.Close(t.Context())); err != nil || len(receipts) != 1 {
				t.Errorf("%s: %d receipts, %v", name, len(receipts), err)
			}
		})
	}
}

// The host sends no ping in time and reads no payload, as if it were frozen.
func TestASourceGivesUpABatchThatASilentHostDoesNotRead(t *testing.T) {
	src := newScripted()
	s := NewServer(src, Options{PingInterval: 20 * time.Millisecond})
	t.Cleanup(s.Wait)
	c := dialServer(t, s, serveFor(t, s.Register))
	unread, number, err := c.dialBypass(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer unread.Close()
	stream, err := twgpb.NewSourceClient(c.conn).Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_ = stream.Send(&twgpb.SourceCommand{Msg: &twgpb.SourceCommand_Open{Open: &twgpb.OpenSource{Bypass: number}}})
	_ = stream.Send(&twgpb.SourceCommand{Msg: &twgpb.SourceCommand_Credit{Credit: &twgpb.Credit{Bytes: 1 << 20}}})
	ev, sent := receive(t, src.opened, "open"), make(chan error)
	go func() { sent <- ev.Batch(t.Context(), numbered(t, 1, 1000)) }()
	if err := receive(t, sent, "end of the batch"); err == nil || !strings.Contains(err.Error(), "pings") {
		t.Errorf("batch: %v", err)
	}
}

func TestABypassThatNoStreamClaimsIsClosed(t *testing.T) {
	inBubble(t, func() sdk.Plugin { return newStepSink() }, func(t *testing.T, c *Client) {
		conn, _, err := c.dialBypass(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if _, err := conn.Read(make([]byte, 1)); err != io.EOF || time.Since(began) != unclaimedFor {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}

func TestImpossibleAnnouncementsAreRefused(t *testing.T) {
	for name, tt := range map[string]struct {
		in      *bypass
		payload []byte
		n       uint32
		want    string
	}{
		"no bypass":    {nil, nil, 1, "no bypass"},
		"two payloads": {&bypass{}, []byte{1}, 1, "has one"},
		"too large":    {&bypass{}, nil, MaxMessageBytes + 1, "is the most"},
	} {
		if err := tt.in.fill(&tt.payload, tt.n); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
