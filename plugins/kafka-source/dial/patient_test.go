package dial

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// trickle sends a byte every second, n times.
func trickle(t *testing.T, n int) net.Conn {
	ours, theirs := net.Pipe()
	t.Cleanup(func() { ours.Close() })
	go func() {
		for range n {
			select {
			case <-time.After(time.Second):
				theirs.Write([]byte{0})
			case <-t.Context().Done():
			}
		}
	}()
	return &patientConn{Conn: ours}
}

func wantTimeout(t *testing.T, conn net.Conn, after time.Duration) {
	t.Helper()
	began := time.Now()
	if _, err := io.ReadAll(conn); !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != after {
		t.Errorf("%v after %v, want a timeout after %v", err, time.Since(began), after)
	}
}

func TestOnlySilenceEndsARead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := trickle(t, 60)
		_ = conn.SetReadDeadline(time.Now().Add(10 * time.Second))
		wantTimeout(t, conn, 70*time.Second)
	})
}

func TestAReadCanBeInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := trickle(t, 60)
		_ = conn.SetReadDeadline(time.Now().Add(10 * time.Second))
		time.AfterFunc(20*time.Second, func() { _ = conn.SetReadDeadline(time.Now()) })
		wantTimeout(t, conn, 20*time.Second)
	})
}
