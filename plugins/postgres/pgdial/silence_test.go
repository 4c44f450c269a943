package pgdial

import (
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestSilenceEndsWithProgressAtEitherEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		defer theirs.Close()
		c, s := &countedConn{Conn: ours}, silence{}
		go func() {
			for err := error(nil); err == nil; {
				_, err = c.Read(make([]byte, 1))
			}
		}()
		want := func(progress string, lasted time.Duration) {
			t.Helper()
			<-time.After(time.Second)
			if got := s.look(c, progress); got != lasted {
				t.Errorf("silent for %v, want %v", got, lasted)
			}
		}
		want("a", 0)
		want("a", time.Second)
		want("b", 0)
		_, _ = theirs.Write([]byte{0})
		want("b", 0)
		want("b", time.Second)
		want("", 0)
		want("", 0)
	})
}
