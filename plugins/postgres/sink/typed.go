package sink

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/typedtable"
	"github.com/twg-io/twg/sdk"
)

var errTyped = sdk.Errorf(sdk.KindRejected, "", "typed tables have no raw records to read back or prune")

// typed returns nil for a raw sink.
func (s Settings) typed(name pgx.Identifier, contracts []sdk.Contract) (_ *typedtable.Config, diags sdk.Diagnostics) {
	if s.RememberDeletes && s.Mode != "upsert" {
		diags.Errorf("remember_deletes", "Only upserts delete", `Set mode = "upsert", or remove remember_deletes.`)
		return nil, diags
	}
	if s.Mode == "" || name == nil {
		return nil, nil
	}
	pattern, err := typedtable.NewPattern(name)
	if err != nil {
		diags.Errorf("table", "Unknown placeholder", "Correct it: "+err.Error()+".")
		return nil, diags
	}
	cfg := &typedtable.Config{Pattern: pattern, Contracts: contracts, Upsert: s.Mode == "upsert", RememberDeletes: s.RememberDeletes, Create: s.CreateTable}
	return cfg, cfg.Check()
}

// capabilities has a typed sink's pattern among the canonical targets, besides its
// tables, because positions are kept under the pattern.
func (c *config) capabilities() sdk.Capabilities {
	caps := c.set.capabilities(c.dial, c.name)
	if c.typed == nil {
		return caps
	}
	caps.Bulk, caps.FindsRows = false, c.typed.Upsert
	caps.Shapes, caps.Replayable, caps.KeepsRefused, caps.Upserts = []sdk.Shape{sdk.ShapeTable}, false, true, c.typed.Upsert
	caps.Memory, caps.SecondaryMemory, caps.ReadsTables = c.set.typedMemory(), c.set.asSecondary().typedMemory(), true
	for _, table := range c.typed.Tables() {
		if table != c.typed.Pattern.Table {
			name := append(slices.Clone(c.name[:len(c.name)-1]), table)
			caps.CanonicalTargets = append(caps.CanonicalTargets, canonical(c.dial, name)...)
		}
	}
	return caps
}

// forSession lets the connections of one session share what they know of its tables.
func (c *config) forSession() *config {
	out := *c
	if c.typed != nil {
		out.typed = c.typed.Sharing()
	}
	return &out
}

// prepareTyped opens the store. The tables are left to the connections that write.
func (c *config) prepareTyped(ctx context.Context, o *opened) (err error) {
	cfg := *c.typed
	if cfg.Pattern, err = cfg.Pattern.Resolve(ctx, o.conn); err != nil {
		return err
	}
	o.name = cfg.Pattern.String()
	o.store = pgstore.New(c.set.StoreSchema, pgstore.Target{Name: o.name, Typed: true})
	o.typed = typedtable.NewWriter(cfg, o.conn, o.store)
	return o.store.Open(ctx, o.conn)
}

// openToWrite is open, and also makes and tries typed tables.
func (c *config) openToWrite(ctx context.Context) (*opened, error) {
	o, err := c.open(ctx)
	if err != nil || o.typed == nil {
		return o, err
	}
	unwatch := c.dial.Watch(ctx, o.conn)
	err = c.troubles.tables.Note(advise(o.typed.Start(ctx)))
	unwatch()
	if err != nil {
		pgdial.Discard(o.conn)
		return nil, fmt.Errorf("prepare %s: %w", c.dial.TargetOf(o.conn), err)
	}
	return o, nil
}

// ListRefused implements sdk.RefusedLister.
func (s *Sink) ListRefused(ctx context.Context, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	return s.withTyped(ctx, "list refused records", func(o *opened) error {
		list, err := s.beginListing(ctx, o, q)
		for err == nil && list.More() {
			var page []sdk.RefusedRecord
			err = s.reading(ctx, o, func() (err error) { page, err = list.Page(ctx); return err })
			for i := 0; i < len(page) && err == nil; i++ {
				err = f(&page[i])
			}
		}
		return err
	})
}

func (s *Sink) beginListing(ctx context.Context, o *opened, q sdk.RefusedQuery) (list *typedtable.Listing, err error) {
	err = s.reading(ctx, o, func() error {
		tables, err := o.store.RefusedTables(ctx, o.conn, "")
		if err == nil {
			list, err = typedtable.ListRefused(ctx, o.conn, tables, q)
		}
		return err
	})
	return list, err
}

// ReadTable implements sdk.TableReader.
func (s *Sink) ReadTable(ctx context.Context, q sdk.TableQuery, f func([]string) error) error {
	return s.withTyped(ctx, "read typed rows", func(o *opened) error {
		return s.reading(ctx, o, func() error { return o.typed.ReadTable(ctx, q, f) })
	})
}

// withTyped calls use with a connection of its own.
func (s *Sink) withTyped(ctx context.Context, op string, use func(*opened) error) error {
	cfg, err := s.config()
	if err != nil {
		return err
	} else if cfg.typed == nil {
		return sdk.Errorf(sdk.KindRejected, op, "only a sink with a mode keeps them")
	}
	o, err := cfg.open(ctx)
	if err != nil {
		return err
	}
	defer pgdial.Discard(o.conn)
	defer cfg.dial.Watch(ctx, o.conn)()
	return advise(use(o))
}

// reading calls read in a transaction. With a stricter isolation, a table that is being rewritten would look empty.
func (s *Sink) reading(ctx context.Context, o *opened, read func() error) error {
	return pgx.BeginTxFunc(ctx, o.conn, pgx.TxOptions{BeginQuery: "begin isolation level read committed read only" + limitStall(s.stall)}, func(pgx.Tx) error { return read() })
}
