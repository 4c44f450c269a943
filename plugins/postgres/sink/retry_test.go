//go:build services

package sink

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

func (r *rig) trigger(body string) {
	r.exec("create function f() returns trigger language plpgsql as $$ begin "+body+"; return new; end $$",
		"create trigger f before insert on raw for each row execute function f()")
}

func wantFatal(t *testing.T, err error, text string) {
	t.Helper()
	if sdk.KindOf(err) != sdk.KindFatal || !strings.Contains(err.Error(), text) {
		t.Fatalf("%v, want a fatal error with %q", err, text)
	}
}

// Each code of the documented table is forged as the answer to a row, and the
// sink does what the table says.
func TestEveryListedError(t *testing.T) {
	t.Parallel()
	text := section(t, "When something is wrong")
	table := regexp.MustCompile("(?m)^\\| `(.*?)` \\|.*\\| (.*) \\|$").FindAllStringSubmatch(text, -1)
	if len(table) != len(verdict.List) || !strings.Contains(text, "`"+strings.Join(verdict.TryAgain, " ")+"`") {
		t.Fatal("the docs and the list differ")
	}
	r, p := newRig(t, shared), newProxy(t, shared.Addr())
	e := r.acquire(r.sink(), "one", streamA)[0]
	r.trigger("raise 'no'")
	r.dsn, r.set = p.dsn(r.dsn), `,"refusal_patience":"1ns"`
	for i, rule := range verdict.List {
		if table[i][1] != rule.Codes {
			t.Errorf("the docs have %q, the list has %q", table[i][1], rule.Codes)
		}
		for code := range strings.FieldsSeq(rule.Codes) {
			code = (code + "000")[:5]
			p.set(func() { p.errorCode = code })
			s := r.sink()
			got, said := r.reaction(s, e)
			if got == "a new session" {
				got, said = r.reaction(s, e)
			}
			if !strings.HasPrefix(table[i][2], got) || !strings.Contains(said, code) {
				t.Errorf("%s: %s (%s), want %s", code, got, said, table[i][2])
			}
		}
	}
}

// reaction is what a new session does with one row, in the words of the docs.
func (r *rig) reaction(s *Sink, e sdk.Epoch) (what, said string) {
	ses := r.open(s)
	seq := ses.send(span(r.t, e, 0, 1))
	ses.until(func() bool { return len(ses.outcomes[seq]) > 0 || ses.failed != nil })
	ses.abort()
	if out := ses.said(seq); len(out) > 0 {
		return map[sdk.OutcomeKind]string{sdk.Retryable: "sent again", sdk.Rejected: "the row is refused", sdk.Durable: "durable", sdk.Fenced: "fenced"}[out[0].Kind], out[0].Reason
	}
	if err := ses.failure(); sdk.KindOf(err) == sdk.KindFatal {
		return "the sink gives up", err.Error()
	}
	return "a new session", ses.failure().Error()
}

func TestAFullDiskIsNotHammered(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	r.set = `,"max_backoff":"50ms"`
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	r.exec("create sequence attempts")
	r.trigger("perform nextval('attempts'); raise disk_full using message = 'no room left'")
	ses := r.open(s)
	for range 4 {
		if out := ses.answer(ses.send(span(t, e, 0, 10)), 1); out[0].Kind != sdk.Retryable {
			t.Fatalf("%+v", out)
		}
	}
	if n := r.number("select last_value from attempts"); n != tries+3 {
		t.Errorf("%d attempts, want %d quick ones and then one a batch", n, tries)
	}
	waits.await(t, "no room left")
	r.exec("drop trigger f on raw")
	ses.deliver(span(t, e, 0, 10))
}

func TestPausesDoubleUpToTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []time.Duration
		for _, failures := range []int{0, 1, 2, 9, 10, 1000} {
			began := time.Now()
			(&lane{cfg: &config{set: Settings{MaxBackoff: 2 * time.Second}}, failures: failures}).pause(t.Context())
			got = append(got, time.Since(began))
		}
		if fmt.Sprint(got) != "[0s 5ms 10ms 1.28s 2s 2s]" {
			t.Error(got)
		}
	})
}

func TestARefusedLoginEndsWithPatience(t *testing.T) {
	t.Parallel()
	for code, dsn := range map[string]string{"3D000": shared.DSN("none"), "28000": shared.DSN("") + "&user=nobody"} {
		r := &rig{t: t, dsn: dsn, set: `,"refusal_patience":"10ms","connect_patience":"20s"`}
		_, err := r.tryOpen(r.sink())
		wantFatal(t, err, code)
	}
}
