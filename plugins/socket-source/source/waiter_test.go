package source

import (
	"errors"
	"io"
	"net"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func queuedPeer(t *testing.T) (listener, *client) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	far, queue := dial(t, "tcp", l.Addr().String()), l.(listener)
	awaitArrival(t, func() bool { return hasEvent(queue, unix.POLLIN) })
	return queue, far
}

func tcpPair(t *testing.T) (near *net.TCPConn, far *client) {
	l, far := queuedPeer(t)
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c.(*net.TCPConn), far
}

func awaitArrival(t *testing.T, arrived func() bool) {
	t.Helper()
	for end := time.Now().Add(10 * time.Second); !arrived(); runtime.Gosched() {
		if time.Now().After(end) {
			t.Fatal("what the peer did has not arrived")
		}
	}
}

func TestOutstayingInTheQueue(t *testing.T) {
	for name, c := range map[string]struct {
		before, meanwhile string
		waited            time.Duration
		closes, want      bool
	}{
		"never spoke":  {waited: patience, want: true},
		"fell silent":  {before: "a\n", waited: patience, want: true},
		"not for long": {before: "a\n", waited: patience - 1},
		"still writes": {before: "a\n", meanwhile: "b\n", waited: patience},
		"is held back": {before: strings.Repeat("a", heldBack), waited: patience},
		"has finished": {before: "a\n", closes: true, waited: patience},
	} {
		near, far := tcpPair(t)
		far.send(c.before)
		awaitArrival(t, func() bool { return unread(near) == len(c.before) })
		w := newWaiter(near)
		if far.send(c.meanwhile); c.closes {
			far.Close()
		}
		awaitArrival(t, func() bool { return unread(near) == len(c.before+c.meanwhile) && hasEvent(near, hangup) == c.closes })
		if got := w.outstayed(w.since.Add(c.waited)); got != c.want {
			t.Errorf("%s: outstayed: %t", name, got)
		}
		far.Close()
		if got, err := io.ReadAll(near); string(got) != c.before+c.meanwhile {
			t.Errorf("%s: left to read: %.20q, %v", name, got, err)
		}
	}
}

// The intake has not ended, so nothing but its silence in the queue can end this peer.
func TestAPeerThatHasOutstayedIsCutOff(t *testing.T) {
	h := stalled(t, `"listen":%q,"max_connections":2`, freeAddress(t))
	h.resumeCredit()
	r := h.reader.(*reader)
	awaitArrival(t, func() bool { return len(r.seats) == 1 }) // the source's own listener has one
	r.takeSeat(t.Context())
	l, far := queuedPeer(t)
	go r.attendWaiting(r.life, l)
	awaitArrival(t, func() bool { return r.queued.Load() == 1 })
	time.AfterFunc(patience, func() { <-r.seats })
	_ = far.SetReadDeadline(time.Now().Add(20 * time.Second))
	if _, err := far.in.ReadByte(); !errors.Is(err, io.EOF) {
		t.Fatalf("the peer was not cut off: %v", err)
	}
	h.close()
	h.awaitLog("connected=1")
}

func TestWhatAPeerSentBeforeItOutstayedIsRead(t *testing.T) {
	h := stalled(t, `"listen":%q`, freeAddress(t))
	h.resumeCredit()
	near, far := tcpPair(t)
	far.send("a\nb\n")
	awaitArrival(t, func() bool { return unread(near) == 4 })
	r := h.reader.(*reader)
	r.takeSeat(t.Context())
	defer time.AfterFunc(10*time.Second, func() { t.Error("the peer was awaited"); far.Close() }).Stop()
	r.attendWaiter(t.Context(), waiter{near, time.Now().Add(-patience), 4})
	h.await("a", "b")
}

func TestATLSPeerDoesNotOutstayInTheQueue(t *testing.T) {
	cert, key := certificate(t)
	h := stalled(t, `"listen":%q,"handshake_timeout":"10ms","tls":{"cert":%q,"key":%q}`, freeAddress(t), cert, key)
	near, _ := tcpPair(t)
	r := h.reader.(*reader)
	r.takeSeat(t.Context())
	if r.attendWaiter(t.Context(), waiter{near, time.Now().Add(-patience), 0}); r.cutOff.Load() != 0 {
		t.Error("it was cut off before its handshake")
	}
}
