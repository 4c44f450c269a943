package source

import (
	"net"
	"strings"
	"testing"
)

// A peer may forget what lies below the number in RESUME.
func TestResumeNamesWhatIsNotDurable(t *testing.T) {
	for name, answer := range map[string]string{
		"the peer repeats all":     "OK 1 ACK\nb\nc\nd\n",
		"the peer repeats some":    "OK 2 ACK\nc\nd\n",
		"the peer repeats nothing": "OK 3 ACK\nd\n",
	} {
		t.Run(name, func(t *testing.T) {
			address, h := freeAddress(t), newHost(t)
			h.limits.FrameRecords = 1
			h.open(`"listen":%q,"resume":true`, address)
			c := dial(t, "tcp", address)
			c.expect("RESUME s 0")
			c.send("OK 0\na\nb\nc\n")
			h.await("a", "b", "c")
			h.commit(1)
			c.Close()
			c = dial(t, "tcp", address)
			c.expect("RESUME s 1")
			h.commit(2)
			c.send(answer)
			c.expect("DURABLE 2")
			h.await("a", "b", "c", "d")
		})
	}
}

func TestProbeLeavesTheSpeakerAlone(t *testing.T) {
	for name, says := range map[string]string{"silent": "", "HTTP": "GET / HTTP/1.1\r\n\r\n", "half an answer": "OK"} {
		t.Run(name, func(t *testing.T) {
			address := freeAddress(t)
			h := newHost(t).open(`"listen":%q,"resume":true,"max_connections":1`, address)
			c := dial(t, "tcp", address)
			c.expect("RESUME s 0")
			c.send("OK 0\na\n")
			h.await("a")
			h.commit(1)
			for range 3 {
				probe := dial(t, "tcp", address)
				probe.expect("RESUME s 1")
				probe.send(says)
				_ = probe.Conn.(*net.TCPConn).CloseWrite() // it may have been cut off already
				probe.expectEnd()
			}
			c.send("b\n")
			h.await("a", "b")
			h.close()
			if strings.Contains(h.log.String(), "WARN") != (says != "") {
				t.Errorf("log: %q", h.log.String())
			}
		})
	}
}

// A peer that has lost its count must not have its new records taken for repeats.
func TestOtherRecordsUnderOldNumbersAreAGap(t *testing.T) {
	for _, again := range []string{"x\n", "a\nx\nc\n"} {
		address := freeAddress(t)
		h := newHost(t).open(`"listen":%q,"resume":true`, address)
		for _, records := range []string{"a\nb\n", again} {
			c := dial(t, "tcp", address)
			c.expect("RESUME s 0")
			c.send("OK 0\n" + records)
			h.await("a", "b")
		}
		h.until("gap", func() bool { return len(h.gaps) == 1 })
		if g := h.gaps[0]; g.Wanted != 2 || g.Available != 0 {
			t.Errorf("gap %+v", g)
		}
	}
}
