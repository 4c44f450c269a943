// Package pgdial opens connections that a durable write can rely on: to a
// server that takes writes, with synchronous_commit and fsync on, with a
// backend of their own, and with time limits on both sides.
package pgdial

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/plugins/postgres/trouble"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/socket"
)

// Options bound what a connection may take.
type Options struct {
	// ConnectTimeout bounds one attempt to connect, to each of the DSN's hosts.
	ConnectTimeout time.Duration
	// MaxBackoff bounds the pause between two attempts, Patience all of them
	// together.
	MaxBackoff time.Duration
	Patience   time.Duration
	// RefusalPatience is how long the server may go on refusing the login, over
	// any number of calls, before that is fatal. Zero: for ever.
	RefusalPatience time.Duration
	// DurableWithoutFsync accepts a server that runs with fsync = off.
	DurableWithoutFsync bool
	// StatementTimeout ends a statement at the server. Zero: none.
	StatementTimeout time.Duration
	// Bound ends Connect in any case, also in the middle of an attempt. Zero:
	// nothing does but ctx.
	Bound time.Duration
}

// Dialer opens connections to one database. It may be used from any goroutine.
type Dialer struct {
	dsn     dsn
	cfg     *pgx.ConnConfig // as it was read first, for naming the database
	opt     Options
	trouble *trouble.Tracker
	detour  *detour
	// sessionPool is set once a pooler was found to be in session mode.
	sessionPool *atomic.Bool
	whenFull    func() (giveUp bool) // may be nil
}

// New reads a DSN. Its error does not repeat it: there may be a password.
func New(text string, opt Options) (*Dialer, error) {
	dsn, err := readDSN(text)
	if err != nil {
		return nil, err
	}
	cfg, err := dsn.config()
	if err != nil {
		return nil, err
	}
	return &Dialer{dsn, cfg, opt, trouble.New("connect", opt.RefusalPatience), new(detour), new(atomic.Bool), nil}, nil
}

// TargetOf is Target with the host that conn leads to, if the DSN has several.
func (d *Dialer) TargetOf(conn *pgx.Conn) string {
	if oneHost(d.cfg) {
		return d.Target()
	}
	return conn.PgConn().Conn().RemoteAddr().String() + "/" + d.cfg.Database
}

// Target is the database's name, for people.
func (d *Dialer) Target() string {
	return net.JoinHostPort(d.cfg.Host, strconv.Itoa(int(d.cfg.Port))) + "/" + d.cfg.Database
}

// Within returns a dialer like d whose Connect takes at most bound. Zero: as
// long as d's.
func (d *Dialer) Within(bound time.Duration) *Dialer {
	out := *d
	out.opt.Bound = bound
	return &out
}

// ErrGivenUp ends a Connect that its caller can do without.
var ErrGivenUp = errors.New("the server has no connection left")

// WhenFull returns a dialer like d whose Connect calls f after each attempt that a limit
// on connections has refused. If f says so, it returns ErrGivenUp.
func (d *Dialer) WhenFull(f func() (giveUp bool)) *Dialer {
	out := *d
	out.whenFull = f
	return &out
}

// Connect opens a connection. It tries again with a growing pause, until ctx
// ends or Options.Patience is at its end.
func (d *Dialer) Connect(ctx context.Context) (*pgx.Conn, error) {
	ctx, cancel := leaveTimeToAnswer(ctx)
	defer cancel()
	if d.opt.Bound > 0 {
		ctx, cancel = context.WithTimeoutCause(ctx, d.opt.Bound, fmt.Errorf("it was not reached within %s", d.opt.Bound))
		defer cancel()
	}
	began := time.Now()
	var last error
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, d.opt.MaxBackoff) {
		conn, err := d.Once(ctx)
		if err == nil {
			d.trouble.Done()
			return conn, nil
		}
		if d.whenFull != nil && isFull(err) && d.whenFull() {
			d.trouble.Done()
			return nil, ErrGivenUp
		}
		if last == nil || ctx.Err() == nil { // an attempt that was cut short says less than the one before
			last = d.trouble.Wait(d.explain(err))
		}
		if sdk.KindOf(last) == sdk.KindFatal || time.Since(began)+pause > d.opt.Patience {
			return nil, last
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %w", context.Cause(ctx), last)
		}
	}
}

// leaveTimeToAnswer ends a little before ctx. After its deadline the host no longer
// hears why the attempts have failed.
func leaveTimeToAnswer(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return ctx, func() {}
	}
	margin := min(time.Until(deadline)/20, 250*time.Millisecond)
	return context.WithDeadlineCause(ctx, deadline.Add(-margin), errors.New("no connection in time"))
}

// Once makes a single attempt to connect.
func (d *Dialer) Once(ctx context.Context) (*pgx.Conn, error) {
	conn, err := d.login(ctx)
	if err != nil {
		return nil, err
	}
	if err := d.setUp(ctx, conn); err != nil {
		Discard(conn)
		return nil, err
	}
	return conn, nil
}

// login reads the DSN's files anew, so that renewed certificates and passwords
// take effect. Of its own it sends only startup parameters that poolers accept.
func (d *Dialer) login(ctx context.Context) (*pgx.Conn, error) {
	cfg, err := d.dsn.config()
	if err != nil {
		return nil, err
	}
	cfg.ConnectTimeout, cfg.DialFunc = d.opt.ConnectTimeout, counting(socket.Dialing(probing(cfg.DialFunc)))
	cfg.OnNotice = failUnconfirmed
	cfg.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	// The statements rely on the server's describing their parameters, whatever the DSN asks of the driver.
	cfg.DefaultQueryExecMode, cfg.StatementCacheCapacity = pgx.QueryExecModeCacheStatement, 512
	delete(cfg.RuntimeParams, "synchronous_commit")
	cfg.RuntimeParams["client_encoding"] = "UTF8"
	if cfg.RuntimeParams["application_name"] == "" {
		cfg.RuntimeParams["application_name"] = "twg"
	}
	return d.detour.connect(ctx, cfg)
}

// Discard ends a connection without waiting for the server.
func Discard(conn *pgx.Conn) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	conn.Close(ctx)
}
