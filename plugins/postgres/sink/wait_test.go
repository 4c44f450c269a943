//go:build services

package sink

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// waits hears what the sinks of all tests tell their host.
var waits = waitLog{Handler: slog.DiscardHandler}

type waitLog struct {
	slog.Handler
	mu    sync.Mutex
	lines []string
}

func (*waitLog) Enabled(context.Context, slog.Level) bool { return true }

func (l *waitLog) Handle(_ context.Context, r slog.Record) error {
	line := r.Message
	for a := range r.Attrs {
		line += " " + a.String()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, line)
	return nil
}

func (l *waitLog) count(pattern string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(regexp.MustCompile(pattern).FindAllString(strings.Join(l.lines, "\n"), -1))
}

// await returns the submatches of the first line that matches.
func (l *waitLog) await(t *testing.T, pattern string) (match []string) {
	t.Helper()
	re := regexp.MustCompile(pattern)
	eventually(t, pattern, func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		if i := slices.IndexFunc(l.lines, re.MatchString); i >= 0 {
			match = re.FindStringSubmatch(l.lines[i])
		}
		return match != nil
	})
	return match
}

func TestALockIsNamedWithItsHolder(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ holds, queued, want string }{
		"the table":          {"lock table raw", "", "table raw"},
		"a row of the store": {"select from _twg.streams for update", "", "a row"},
		"at the start":       {"lock table _twg.layout", "", "table _twg.layout"},
		"behind a migration": {"select from raw", "alter table raw add note text", "table raw"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, shared)
			s := r.sink()
			e := r.acquire(s, "one", streamA)[0]
			var wg sync.WaitGroup
			defer wg.Wait()
			holder := r.connect()
			defer holder.Close(t.Context())
			_, err := holder.Exec(t.Context(), "set application_name = report; begin; "+c.holds)
			r.fatal(err)
			if c.queued != "" {
				wg.Go(func() { r.exec(c.queued) })
				eventually(t, "the migration waits", r.waiting)
			}
			wg.Go(func() { r.open(s).deliver(span(t, e, 0, 10)) })
			key := waits.await(t, fmt.Sprintf(`(key=.*) reason=%s is locked by PostgreSQL process %d \(user twg, application report, from 127.0.0.1, idle in transaction, transaction open since 2`, c.want, holder.PgConn().PID()))[1]
			holder.Close(t.Context())
			waits.await(t, "done_waiting "+key+"$")
		})
	}
}

func TestASilentAddressIsNamed(t *testing.T) {
	t.Parallel()
	r := &rig{t: t, set: `,"connect_timeout":"20ms","connect_patience":"0s"`}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	r.fatal(err)
	defer ln.Close()
	r.dsn = "postgres://u@" + ln.Addr().String() + "/d"
	if _, err := r.tryOpen(r.sink()); err == nil {
		t.Fatal("it opened")
	}
	waits.await(t, "reason=connect to "+ln.Addr().String()+"/d: nobody answers.* until=$")
}

func TestAServerThatFallsSilentIsNamed(t *testing.T) {
	t.Parallel()
	r, p := newRig(t, shared), newProxy(t, shared.Addr())
	r.dsn = p.dsn(r.dsn)
	ses := r.open(r.sink())
	p.set(func() { p.freezeAfter = 1 })
	p.ln.Close()
	ses.send(batchOf(t, piece{stream: streamA, next: 1}))
	waits.await(t, "cannot be asked why: connect to "+p.ln.Addr().String())
}

func TestAMissingStandbyIsNamed(t *testing.T) {
	t.Parallel()
	server := ownServer(t)
	r := newRig(t, server)
	r.exec("alter system set synchronous_standby_names = 'gone'")
	r.fatal(server.Restart(t.Context()))
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	s := r.sink()
	wg.Go(func() { _, _ = s.Prune(t.Context(), nil, true) }) // ends with the test
	waits.await(t, "waits for a synchronous standby")
}

func TestAHungProxyIsNamedAndGivenUp(t *testing.T) {
	t.Parallel()
	r, p := newRig(t, shared), newProxy(t, shared.Addr())
	r.dsn, r.set = p.dsn(r.dsn), `,"statement_timeout":"15s"` // several looks after the first report
	ses := r.open(r.sink())
	p.set(func() { p.hung = p.conns })
	ses.send(batchOf(t, piece{stream: streamA, next: 1}))
	waits.await(t, "is silent, and that process waits for twg")
	if err := ses.failure(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("%v, want the connection closed", err)
	}
}
