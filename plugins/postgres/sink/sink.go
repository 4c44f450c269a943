// Package sink is the PostgreSQL sink: records become raw or typed rows, and
// what is held is noted in the same transaction (package pgstore). Its
// receipts say that the transaction was committed with synchronous_commit on.
package sink

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/plugins/postgres/typedtable"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Sink implements sdk.Sink, sdk.RecoveryStore, sdk.Inventory, sdk.Replayer,
// sdk.BulkStore and sdk.RefusedLister.
type Sink struct {
	raw, lanes line          // for calls of the store
	spare      spare         // for reading rows back
	stall      time.Duration // how long a replay's reader may take nothing
	sessions   sinkkit.Sessions[*writer]
	refused    atomic.Pointer[context.Context] // lasts while a full server holds up Open

	mu  sync.Mutex
	cfg *config
}

// config is what Configure has accepted.
type config struct {
	set      Settings
	dial     *pgdial.Dialer
	name     pgx.Identifier
	typed    *typedtable.Config // nil for a raw sink
	troubles troubles
	found    *sync.Map // the tables to which the search path has led
}

// New returns a sink that is not configured.
func New() *Sink { return &Sink{stall: 5 * time.Minute} }

// Describe implements sdk.Plugin.
func (*Sink) Describe() sdk.Description {
	return sdk.Description{
		Name:    "postgres",
		Version: "0.1.0",
		Kind:    sdk.KindSink,
		Doc:     "Records as raw or typed rows in PostgreSQL, once each, with coverage, cursors and epochs in the same transaction.",
		Schema:  sdk.SchemaOf(Settings{}),
	}
}

func (s *Sink) config() (*config, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cfg == nil {
		return nil, sdk.Errorf(sdk.KindFatal, "open postgres sink", "it was not configured")
	}
	return s.cfg, nil
}

// within bounds how long connecting may take; zero: as the settings say.
func (c *config) within(bound time.Duration) *config {
	out := *c
	out.dial = c.dial.Within(bound)
	return &out
}

// whenFull is as for pgdial.Dialer.
func (c *config) whenFull(f func() (giveUp bool)) *config {
	out := *c
	out.dial = c.dial.WhenFull(f)
	return &out
}

// opened is a connection whose database has the table and the store.
type opened struct {
	conn  *pgx.Conn
	name  string             // schema.table
	table *rawtable.Table    // of a raw sink
	typed *typedtable.Writer // of a typed one
	store *pgstore.Store
}

// open connects, and makes and checks the tables.
func (c *config) open(ctx context.Context) (*opened, error) {
	conn, err := c.dial.Connect(ctx)
	if err != nil {
		return nil, err
	}
	o := &opened{conn: conn}
	if err := c.troubles.prepare.Note(advise(c.prepare(ctx, o))); err != nil {
		pgdial.Discard(conn)
		return nil, fmt.Errorf("prepare %s: %w", c.dial.TargetOf(o.conn), err)
	}
	c.warnOnce(ctx, o)
	return o, nil
}

func (c *config) prepare(ctx context.Context, o *opened) (err error) {
	defer c.dial.Watch(ctx, o.conn)()
	if c.typed != nil {
		return c.prepareTyped(ctx, o)
	}
	if o.table, err = rawtable.Open(ctx, o.conn, c.name, false); errors.Is(err, rawtable.ErrMissing) {
		err = pgstore.Alone(ctx, o.conn, func(pgx.Tx) error {
			o.table, err = rawtable.Open(ctx, o.conn, c.name, c.set.CreateTable)
			return err
		})
	}
	if err != nil {
		return err
	}
	o.name = o.table.Name()
	o.store = pgstore.New(c.set.StoreSchema, pgstore.Target{Name: o.name, SQL: o.table.SQL(), OID: o.table.OID, File: o.table.File, Partitioned: o.table.Partitioned})
	return o.store.Open(ctx, o.conn)
}

// Open implements sdk.Sink. It waits until the previous session's goroutines
// have ended; what its backends still do is ended before a stream is claimed
// again.
func (s *Sink) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	cfg, err := s.config()
	if err != nil {
		return nil, err
	}
	opening, opened := context.WithCancel(ctx)
	defer opened()
	cfg = cfg.whenFull(func() bool {
		s.refused.Store(&opening)
		s.hangUpIdle()
		return false
	})
	return s.sessions.Open(ctx, func() (*writer, error) { return newWriter(ctx, cfg, ses) })
}

// liveSession is the token of the session that runs; a random one if none does.
func (s *Sink) liveSession() [16]byte {
	if w, ok := s.sessions.Newest(); ok && !w.Over() {
		return w.token
	}
	return pgstore.NewSession()
}
