package source

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// drain begins a drain. wait closes the source after it.
func (h *host) drain() (wait func()) {
	ctx, cancel := context.WithTimeout(h.t.Context(), time.Minute)
	done := make(chan error, 1)
	go func() { defer cancel(); done <- h.reader.(sdk.Drainer).Drain(ctx) }()
	<-h.reader.(*reader).intake.Done()
	return func() {
		h.t.Helper()
		if err := <-done; err != nil {
			h.t.Fatal(err)
		}
		h.commit(h.next)
		h.close()
	}
}

func (h *host) wantCleanEnd(rows int) {
	h.t.Helper()
	if len(h.rows) != rows || h.log.Len() > 0 || h.failed != nil {
		h.t.Errorf("%d of %d records; failed: %v\n%s", len(h.rows), rows, h.failed, &h.log)
	}
}

// stalled returns a host whose source listens and has no credit.
func stalled(t *testing.T, settings string, args ...any) *host {
	h := newHost(t)
	h.credit = 0
	h.open(settings, args...)
	if _, err := h.reader.(*reader).stream.current(t.Context()); err != nil {
		t.Fatal(err)
	}
	return h
}

func (h *host) resumeCredit() { h.set(func() { h.credit = 1 << 40 }) }

func TestDrainReadsPeersThatWaitForASeat(t *testing.T) {
	for network, listen := range map[string]string{"tcp": freeAddress(t), "unix": "unix:" + filepath.Join(t.TempDir(), "s")} {
		h := stalled(t, `"listen":%q,"max_connections":1`, listen)
		for i := range 20 {
			c := dial(t, network, strings.TrimPrefix(listen, "unix:"))
			c.send(fmt.Sprintln(i))
			c.Close()
		}
		wait := h.drain()
		h.resumeCredit()
		wait()
		h.wantCleanEnd(20)
	}
}

func TestDrainFailsTheWritesOfAUnixPeer(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s")
	h := stalled(t, `"listen":%q`, "unix:"+path)
	c := dial(t, "unix", path)
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	c.send("a\n")
	wait, written := h.drain(), 0
	h.resumeCredit()
	for err := error(nil); err == nil; written++ {
		_, err = c.Write([]byte("a\n"))
	}
	wait()
	h.wantCleanEnd(written)
}

func TestDrainLetsATCPPeerFinish(t *testing.T) {
	address := freeAddress(t)
	h := stalled(t, `"listen":%q`, address)
	c := dial(t, "tcp", address)
	c.send("begun ")
	wait := h.drain()
	_ = c.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
	if _, err := c.in.ReadByte(); !os.IsTimeout(err) {
		t.Fatalf("the peer read %v, and may take that for success", err)
	}
	c.send("and ended\nlast\n")
	c.Close()
	h.resumeCredit()
	wait()
	h.wantCleanEnd(2)
}

func TestDrainCutsOffATCPPeerThatStays(t *testing.T) {
	address := freeAddress(t)
	h := stalled(t, `"listen":%q`, address)
	dial(t, "tcp", address).send("a\n")
	wait := h.drain()
	h.resumeCredit()
	wait()
	h.await("a")
	h.awaitLog("connected=1 unconfirmed_records=0")
}

// A syslog daemon looks for the end-of-file between its writes, and one may cross it.
func TestDrainReadsWhatCrossesItsEndOfFile(t *testing.T) {
	address := freeAddress(t)
	h := stalled(t, `"listen":%q`, address)
	h.resumeCredit()
	c := dial(t, "tcp", address)
	c.send("a\n")
	h.await("a")
	wait := h.drain()
	c.expectEnd()
	c.send("crossing\n")
	c.Close()
	wait()
	h.await("a", "crossing")
}

func TestDrainCutsOffAPeerThatNeverSaysHello(t *testing.T) {
	cert, key := certificate(t)
	address := freeAddress(t)
	h := stalled(t, `"listen":%q,"handshake_timeout":"5m","tls":{"cert":%q,"key":%q}`, address, cert, key)
	dial(t, "tcp", address)
	h.drain()()
	h.awaitLog("connected=1")
}

func TestDrainCountsThePeersThatShareItsPatience(t *testing.T) {
	address := freeAddress(t)
	h := stalled(t, `"listen":%q,"max_connections":1`, address)
	for range 4 {
		dial(t, "tcp", address)
	}
	h.drain()
	queued := &h.reader.(*reader).queued
	for end := time.Now().Add(10 * time.Second); queued.Load() != 3; runtime.Gosched() {
		if time.Now().After(end) {
			t.Fatalf("%d peers wait for the seat, want 3", queued.Load())
		}
	}
}

func TestPatience(t *testing.T) {
	const never = time.Minute
	for name, c := range map[string]struct {
		reading bool
		queued  int64
		want    time.Duration
	}{
		"a silent peer":           {true, 0, time.Second},
		"three wait for its seat": {true, 6, time.Second / 4},
		"the host is slow":        {false, 6, never},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), never)
			defer cancel()
			p, began := newPeer(&reader{set: &Settings{}, seats: make(chan struct{}, 2)}, nil), time.Now()
			p.reading.Store(c.reading)
			p.queued.Store(c.queued)
			if cut := p.outstays(ctx, patience); cut != (c.want != never) || time.Since(began) != c.want {
				t.Errorf("%s: cut off: %t, after %v", name, cut, time.Since(began))
			}
		})
	}
}

func TestDrainDoesNotWaitForTheAddress(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	h := newHost(t).open(`"listen":%q`, taken.Addr())
	if err := h.reader.(sdk.Drainer).Drain(t.Context()); err != nil || h.failed != nil {
		t.Errorf("%v; failed: %v", err, h.failed)
	}
}

func TestDrainNeedsNoSinkForPeersThatSentNothing(t *testing.T) {
	for network, listen := range map[string]string{"tcp": freeAddress(t), "unix": "unix:" + filepath.Join(t.TempDir(), "s")} {
		h := stalled(t, `"listen":%q`, listen)
		s := h.reader.(*reader).stream
		if err := s.finish(t.Context(), s.run); err != nil {
			t.Fatal(err)
		}
		dial(t, network, strings.TrimPrefix(listen, "unix:")).Close()
		h.drain()()
		h.wantCleanEnd(0)
	}
}
