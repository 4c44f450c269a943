package pgdial

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// lookEvery is how long work may take before the server is asked why, and the
// time between two such questions.
const lookEvery = time.Second

// Watch tells the host what keeps conn waiting, until the returned function is
// called. Work that is quick costs only a timer; for work that is not, a second
// connection asks the server. If that does not have conn's backend, or the
// two wait for each other for longer than a statement may take, conn is closed.
func (d *Dialer) Watch(ctx context.Context, conn *pgx.Conn) (stop func()) {
	p, socket := conn.PgConn().CustomData()[backendKey].(*process), socketOf(conn.PgConn())
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	timer := time.AfterFunc(lookEvery, func() {
		defer close(done)
		(&watcher{dial: d, process: p, watched: socket}).run(ctx)
	})
	return func() {
		cancel()
		if !timer.Stop() {
			<-done
		}
	}
}

type watcher struct {
	dial *Dialer
	*process
	watched *countedConn
	silence silence
	missed  int       // looks in a row that did not find the process
	conn    *pgx.Conn // nil until it is needed, and after an error
}

func (w *watcher) run(ctx context.Context) {
	key := fmt.Sprint("backend ", w.pid)
	defer sdk.DoneWaiting(key)
	defer w.disconnect()
	for ctx.Err() == nil {
		if reason := w.reason(ctx); reason == "" || ctx.Err() != nil {
			sdk.DoneWaiting(key)
		} else {
			sdk.Waiting(sdk.Wait{Key: key, Reason: reason})
		}
		select {
		case <-time.After(lookEvery):
		case <-ctx.Done():
		}
	}
}

// reason is empty if nothing is in the backend's way.
func (w *watcher) reason(ctx context.Context) string {
	reason, err := w.ask(ctx)
	if errors.Is(err, errAwaitsClient) {
		w.missed = 0
		return w.standoff(ctx)
	}
	if w.silence = (silence{}); errors.Is(err, errGone) {
		w.miss()
		return w.silent(err)
	}
	w.missed = 0
	if err != nil {
		w.disconnect()
		return fmt.Sprintf("a statement has not ended, and the server cannot be asked why: %v", w.dial.explain(err))
	}
	return reason
}

func (w *watcher) silent(why error) string {
	return fmt.Sprintf("the connection to PostgreSQL process %d is silent, and %v", w.pid, why)
}

// suspectAfter is how long a silence goes unreported.
const suspectAfter = 10 * time.Second

// standoff ends the wait for a proxy that hangs. No timeout of the server or of TCP does.
func (w *watcher) standoff(ctx context.Context) (reason string) {
	ctx, cancel := context.WithTimeout(ctx, w.dial.opt.ConnectTimeout)
	defer cancel()
	lasted, limit := w.silence.look(w.watched, w.progress(ctx, w.conn)), w.dial.opt.StatementTimeout
	if limit > 0 && lasted > limit {
		slog.Warn("giving up a connection that was silent for statement_timeout", "address", w.watched.RemoteAddr().String(), "process", w.pid, "reason", errAwaitsClient)
		w.watched.Close()
	}
	if lasted < suspectAfter {
		return ""
	}
	return w.silent(errAwaitsClient)
}

// missedLooks leaves a backend's last words the time to arrive.
const missedLooks = 3

// miss ends the wait for a server that has been replaced. TCP would take a quarter of an hour
// for that, and for ever if only the server's kernel, or a proxy, is still alive.
func (w *watcher) miss() {
	if w.missed++; w.missed == missedLooks {
		slog.Warn("giving up a connection, as after a failover", "address", w.watched.RemoteAddr().String(), "process", w.pid, "reason", errGone)
		w.watched.Close()
	}
}

func (w *watcher) ask(ctx context.Context) (reason string, err error) {
	if w.conn == nil {
		if err = w.connect(ctx); err != nil {
			return "", err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, w.dial.opt.ConnectTimeout)
	defer cancel()
	return obstacle(ctx, w.conn, w.process)
}

// connect sees to it that this connection, if it is cut off too, does not take up one of the server's for hours.
func (w *watcher) connect(ctx context.Context) (err error) {
	if w.conn, err = w.dial.login(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, w.dial.opt.ConnectTimeout)
	defer cancel()
	_, err = w.conn.Exec(ctx, endIfVanished)
	return err
}

func (w *watcher) disconnect() {
	if w.conn != nil {
		Discard(w.conn)
		w.conn = nil
	}
}
