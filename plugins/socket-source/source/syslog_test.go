package source

import "testing"

func sendFramed(t *testing.T, framing, text string) *host {
	address := freeAddress(t)
	h := newHost(t).open(`"listen":%q,"framing":%q`, address, framing)
	c := dial(t, "tcp", address)
	c.send(text)
	c.Close()
	return h
}

func TestRecordsThatEndWithAZeroByte(t *testing.T) {
	const text = "a\nb\x00c\x00"
	sendFramed(t, "nul", text).await("a\nb", "c")
	sendFramed(t, "lines", text).awaitLog("4 bytes are dropped. If it ends its records with a zero byte")
}

func TestALaterLineOfAMessageMayBeginWithANumber(t *testing.T) {
	sendFramed(t, "syslog", "<1>a\n404 not found\n20260131 <html>\n<2>b\n").await("<1>a", "404 not found", "20260131 <html>", "<2>b")
}

// A number must mean the same record, whichever one a connection begins with.
func TestWithResumeACountIsOneWhateverCameBefore(t *testing.T) {
	d := decoderOf(&Settings{Framing: "syslog", Resume: true, MaxFrameBytes: 100})
	for _, c := range []struct{ sent, want string }{{"<1>a\n", "<1>a"}, {"2 {}", "{}"}} {
		if got, _, err := d.Next([]byte(c.sent)); string(got) != c.want || err != nil {
			t.Errorf("%q: got %q (%v), want %q", c.sent, got, err, c.want)
		}
	}
}

func TestEachSyslogPeerHasItsOwnFraming(t *testing.T) {
	address := freeAddress(t)
	h := newHost(t).open(`"listen":%q,"framing":"syslog"`, address)
	dial(t, "tcp", address).send("<1>a\n")
	h.await("<1>a")
	dial(t, "tcp", address).send("2 {}")
	h.await("<1>a", "{}")
}

func TestCountedSyslogMessages(t *testing.T) {
	sendFramed(t, "syslog", "6 <1>a\nb<2>c\n").await("<1>a\nb", "<2>c")
	sendFramed(t, "lines", "4 <1>a").awaitLog("6 bytes are dropped. For syslog's octet counting")
}
