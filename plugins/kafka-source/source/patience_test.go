package source

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"github.com/twg-io/twg/sdk"
)

// sideBySide runs subtests that mostly wait, more at once than -parallel allows.
type sideBySide struct {
	t *testing.T
	errgroup.Group
}

func together(t *testing.T) *sideBySide {
	t.Parallel()
	s := &sideBySide{t: t}
	s.SetLimit(32)
	return s
}

func (s *sideBySide) run(name string, f func(*testing.T)) {
	s.Go(func() error { s.t.Run(name, f); return nil })
}

func (s *sideBySide) wait() { _ = s.Wait() }

// filled is a broker whose topic t has ten records in one partition.
func filled(t *testing.T, opts ...kfake.Opt) *broker {
	b := newBroker(t, opts...)
	b.create(1, "t", nil)
	b.fill("t", 0, 0, 10)
	return b
}

func (b *broker) refuse(key kmsg.Key, code *kerr.Error) *kfake.FaultHandle {
	return b.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: code, Count: -1})
}

var patienceInWords = map[patience]string{
	forever: "without end", forAWhile: "for `retry_timeout`", forFewTries: fmt.Sprintf("%d times", fewTries), never: "once",
}

func manualPage(t *testing.T) string {
	page, err := os.ReadFile("../../../docs/plugins/kafka-source.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func TestRulesAreDocumented(t *testing.T) {
	var table strings.Builder
	for _, r := range rules {
		var names []string
		for _, err := range r.errs {
			name, _, _ := strings.Cut(err.Error(), ":")
			names = append(names, "`"+name+"`")
		}
		fmt.Fprintf(&table, "| %s | %s | %s |\n", strings.Join(names, ", "), patienceInWords[r.patience], r.advice)
	}
	if !strings.Contains(manualPage(t), table.String()) {
		t.Errorf("the page lacks the table\n%s", &table)
	}
}

// promised is how long the plugin's page says that a code is tried.
func promised(page string, code *kerr.Error) patience {
	for p, words := range patienceInWords {
		if regexp.MustCompile("`" + code.Message + "`[^|\n]*\\| " + words).MatchString(page) {
			return p
		}
	}
	if code.Retriable {
		return forever
	}
	return forAWhile
}

// keepsPromise answers a request with a code, and checks that the source is as
// patient as its page says, and no more.
func keepsPromise(t *testing.T, key kmsg.Key, code *kerr.Error) {
	want := promised(manualPage(t), code)
	b := filled(t)
	fault := b.refuse(key, code)
	set := b.settings("g", "t")
	set.SessionTimeout = time.Minute // many brokers share the machine
	if want == forever || want == forAWhile {
		set.RetryTimeout = time.Millisecond
	}
	h := newHost(t).open(set)
	switch want {
	case forever:
		b.poll("more attempts than any bound", func() bool { return fault.Hits() > fewTries })
		h.untilWaiting(code.Message)
		fault.Remove()
		h.untilRows(10)
		h.untilCalm()
	case forAWhile:
		_ = h.untilFailure(sdk.KindFatal, code.Message, "gave up after retry_timeout")
	case forFewTries:
		_ = h.untilFailure(sdk.KindFatal, code.Message, "gave up after 5 attempts")
	case never:
		if err := h.untilFailure(sdk.KindFatal, code.Message); strings.Contains(err.Error(), "gave up") {
			t.Errorf("%q was retried", err)
		}
	}
}

func TestEveryCode(t *testing.T) {
	s := together(t)
	defer s.wait()
	for n := int16(-1); n < 1000; n++ {
		if code := kerr.TypedErrorForCode(n); code != nil && code.Code == n {
			s.run("fetch/"+code.Message, func(t *testing.T) { keepsPromise(t, kmsg.Fetch, code) })
		}
	}
	for _, code := range []*kerr.Error{kerr.GroupAuthorizationFailed, kerr.InvalidGroupID, kerr.FencedInstanceID, kerr.InvalidRequest} {
		s.run("join/"+code.Message, func(t *testing.T) { keepsPromise(t, kmsg.JoinGroup, code) })
	}
	s.run("offsets", func(t *testing.T) { keepsPromise(t, kmsg.OffsetFetch, kerr.GroupAuthorizationFailed) })
}

func TestPermissionComesBack(t *testing.T) {
	s := together(t)
	defer s.wait()
	for key, code := range map[kmsg.Key]*kerr.Error{
		kmsg.Fetch: kerr.TopicAuthorizationFailed, kmsg.JoinGroup: kerr.GroupAuthorizationFailed,
		kmsg.FindCoordinator: kerr.GroupAuthorizationFailed, kmsg.OffsetFetch: kerr.GroupAuthorizationFailed,
	} {
		s.run(key.Name(), func(t *testing.T) {
			b := filled(t)
			fault := b.refuse(key, code)
			h := newHost(t).open(b.settings("g", "t"))
			if w := h.untilWaiting("allow the user READ", "retrying for 1h"); w.Until.IsZero() {
				t.Errorf("%v has no end", w)
			}
			if key == kmsg.Fetch { // otherwise the host has no stream, and is unready for that
				h.untilPending(true)
			}
			fault.Remove()
			h.untilPending(false)
			h.untilRows(10)
			h.untilCalm()
		})
	}
}

func TestRefusedCommitsHaltInTheEnd(t *testing.T) {
	t.Parallel()
	b := filled(t)
	set := b.settings("g", "t")
	set.RetryTimeout = time.Nanosecond
	h, s := manual(t, b, set)
	for i, want := range []sdk.Kind{sdk.KindRetryable, 0, sdk.KindRetryable, sdk.KindFatal} { // a success starts the clock anew
		if want != 0 {
			b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}, Err: kerr.GroupAuthorizationFailed})
		}
		errs := h.reader.Commit(t.Context(), []sdk.Mark{{Stream: s, Run: newRun(), Next: 1}})
		if (errs == nil) != (want == 0) || errs != nil && sdk.KindOf(errs[0]) != want {
			t.Errorf("commit %d: %v, want kind %v", i, errs, want)
		}
	}
}

func TestSessionTimeoutOutOfBounds(t *testing.T) {
	t.Parallel()
	for _, bound := range []kfake.Opt{kfake.GroupMinSessionTimeout(6 * time.Second), kfake.GroupMaxSessionTimeout(time.Second)} {
		h := newHost(t).open(filled(t, bound).settings("g", "t"))
		_ = h.untilFailure(sdk.KindFatal, "set session_timeout", "group.min.session.timeout.ms")
	}
}
