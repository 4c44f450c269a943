//go:build services

package sink

import (
	"context"
	"sync"
	"testing"

	"github.com/twg-io/twg/sdk"
)

const inStandbyWait = " from pg_stat_activity where wait_event = 'SyncRep'"

// loseStandby returns once commits wait.
func (r *rig) loseStandby() {
	r.exec("alter system set synchronous_standby_names = 'gone'", "select pg_reload_conf()")
	probe, done := r.connect(), make(chan struct{})
	go func() {
		defer close(done)
		for err := error(nil); err == nil; {
			_, err = probe.Exec(r.t.Context(), "comment on schema _twg is 'probed'")
		}
	}()
	r.interruptCommit("pg_terminate_backend")
	<-done
}

func (r *rig) interruptCommit(function string) {
	eventually(r.t, "a commit waits", func() bool { return r.number("select count("+function+"(pid))"+inStandbyWait) > 0 })
}

// wantUnconfirmed cancels the commit of a batch, which must get no answer.
func (r *rig) wantUnconfirmed(ses *session, b *sdk.Batch) {
	r.t.Helper()
	seq := ses.send(b)
	r.interruptCommit("pg_cancel_backend")
	if !ses.until(func() bool { return ses.failed != nil || ses.outcomes[seq] != nil }) || ses.said(seq) != nil {
		r.t.Fatalf("answered %q, want the session to fail", kinds(ses.said(seq)))
	}
}

// wantInterrupted cancels all commits of a call, which must fail.
func (r *rig) wantInterrupted(call func() error) {
	r.t.Helper()
	result := make(chan error, 1)
	go func() { result <- call() }()
	eventually(r.t, "the call ends", func() bool {
		return r.number("select count(pg_cancel_backend(pid))"+inStandbyWait) == 0 && len(result) > 0
	})
	if <-result == nil {
		r.t.Error("it succeeded without the standby")
	}
}

func TestACancelledWaitForTheStandbyIsNotDurable(t *testing.T) {
	t.Parallel()
	r := newRig(t, ownServer(t))
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	ses := r.open(s)
	ses.deliver(span(t, e, 0, 10))
	r.exec("create function hush() returns trigger language plpgsql as 'begin set client_min_messages = error; return null; end'",
		"create constraint trigger hush after insert on raw initially deferred for each row execute function hush()")
	r.loseStandby()

	for range 2 { // the second session finds the rows, on this server only
		r.wantUnconfirmed(ses, span(t, e, 10, 20))
		ses.abort()
		ses = r.open(s)
	}

	r.exec("alter system reset synchronous_standby_names", "select pg_reload_conf()")
	if ses.deliver(span(t, e, 10, 20)); r.rows() != 20 {
		t.Errorf("%d rows, want 20", r.rows())
	}
}

// A new owner trusts all that the store holds once it has its epoch.
func TestNoEpochIsIssuedWithoutTheStandby(t *testing.T) {
	t.Parallel()
	r := newRig(t, ownServer(t))
	r.exec("alter role twg set client_min_messages = error")
	s := r.sink()
	r.acquire(s, "one", streamA)
	r.loseStandby()
	r.wantInterrupted(func() error {
		_, err := s.Acquire(t.Context(), "two", []sdk.Stream{streamA})
		return err
	})
}

// Raw is pruned on a secondary's word, and a visible row need not have reached the standby.
func TestASecondaryVouchesOnlyWithItsStandby(t *testing.T) {
	for _, mode := range []string{"append", "upsert"} {
		t.Run(mode, func(t *testing.T) {
			r := newTypedRigAt(t, ownServer(t), mode)
			h, s := r.start(), r.sink()
			ask := func() error {
				_, err := s.Held(t.Context(), []sdk.Stream{streamA})
				return err
			}
			h.write(0, put(1, 1))
			r.fatal(ask())
			r.loseStandby()
			r.wantInterrupted(ask)
			r.wantUnconfirmed(h.session, h.batch(0, put(1, 1)))
		})
	}
}

func TestTheStandbyIsNamedBehindALock(t *testing.T) {
	t.Parallel()
	r := newRig(t, ownServer(t))
	s := r.sink()
	ses, e := r.open(s), r.acquire(s, "one", streamA)[0]
	r.loseStandby()
	r.connect().PgConn().Exec(t.Context(), "select from _twg.streams for update")
	eventually(t, "the holder waits", func() bool { return r.number("select count(*)"+inStandbyWait) > 0 })
	ses.send(span(t, e, 0, 10))
	waits.await(t, "a row is locked by .*, whose commit waits for a synchronous standby")
}

func TestTheStoreCanBeReadWithoutTheStandby(t *testing.T) {
	t.Parallel()
	r := newRig(t, ownServer(t))
	r.acquire(r.sink(), "one", streamA)
	r.loseStandby()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	_, err := r.sink().Coverage(ctx, sdk.LaneRaw, []sdk.Stream{streamA})
	r.fatal(err)
}

func TestTheStoreCanBeReadWhileATypedSinkWaitsToStart(t *testing.T) {
	r := newTypedRigAt(t, ownServer(t), "append")
	r.acquire(r.rig.sink(), "one", streamA)
	r.acquire(r.sink(), "one", streamA)
	r.loseStandby()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	var starting sync.WaitGroup
	defer starting.Wait()
	defer cancel()
	cfg := r.sink().cfg
	starting.Go(func() { cfg.openToWrite(ctx) })
	eventually(t, "the start waits", func() bool { return r.number("select count(*)"+inStandbyWait+" and query = 'commit'") > 0 })
	for _, s := range []*Sink{r.rig.sink(), r.sink()} {
		_, err := s.Coverage(ctx, sdk.LaneRaw, []sdk.Stream{streamA})
		r.fatal(err)
	}
}
