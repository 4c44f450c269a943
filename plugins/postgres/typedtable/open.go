package typedtable

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

// Start makes, extends and tries the tables whose names are known. One that is
// locked is left to its first row: the lock may be that of a stalled host, which
// is only ended once this one has taken its streams.
func (w *Writer) Start(ctx context.Context) error {
	for _, r := range w.cfg.routes() {
		if _, err := w.target(ctx, r); err != nil && verdict.Code(err) != lockNotAvailable {
			return err
		}
	}
	return nil
}

// target opens a route's table unless it is open. No transaction may be under way.
func (w *Writer) target(ctx context.Context, r route) (*target, error) {
	if t := w.routes[r]; t != nil {
		return t, nil
	}
	t := w.cfg.newTarget(r)
	if t.contract == nil {
		return nil, sdk.Errorf(sdk.KindFatal, "", "the sink was not configured with %s", r)
	}
	opened, err := w.obtain(ctx, r, t)
	if err != nil {
		return nil, fmt.Errorf("open table %s: %w", t.name, err)
	}
	w.routes[r] = opened
	return opened, nil
}

func (w *Writer) openAlone(ctx context.Context, r route, t *target) (*target, error) {
	if err := pgstore.Alone(ctx, w.conn, func(pgx.Tx) error { return w.enter(ctx, r, t) }); err != nil {
		return nil, err
	}
	if w.targets[t.name] == nil {
		w.targets[t.name] = t
	}
	return w.targets[t.name], nil
}

func (w *Writer) enter(ctx context.Context, r route, t *target) error {
	if err := w.register(ctx, r); err != nil {
		return err
	}
	if opened := w.targets[t.name]; opened != nil {
		t = opened
	} else if err := w.open(ctx, t); err != nil {
		return err
	}
	return w.checkRenamed(ctx, r, t)
}

// open waits only briefly for a lock, because all readers queue up behind it.
func (w *Writer) open(ctx context.Context, t *target) error {
	if err := w.exec(ctx, "set local lock_timeout = '2s'"); err != nil {
		return err
	}
	for _, step := range []func(context.Context, *target) error{w.migrate, w.examine, w.checkDomains, w.checkKey, w.readCascades, w.prepare, w.tryRefused, w.tryDeleted, w.warnIfReplaced} {
		if err := step(ctx, t); err != nil {
			return err
		}
	}
	return nil
}

// migrate makes the tables and columns that are missing.
func (w *Writer) migrate(ctx context.Context, t *target) error {
	sql, err := w.missingSQL(ctx, t)
	if err != nil || sql == "" {
		return err
	}
	switch err := w.exec(ctx, sql); {
	case verdict.Code(err) == insufficientPrivilege:
		return sdk.Errorf(sdk.KindFatal, "", "%w. Have a role that may do so run: %s", err, sql)
	case verdict.Code(err) == verdict.Untranslatable:
		return sdk.Errorf(sdk.KindFatal, "", "the database's encoding cannot hold a name or a doc of contract %q; change that, or use a database in UTF8: %w", t.contract.Name, err)
	case err != nil:
		return fmt.Errorf("make what contract %q needs: %w", t.contract.Name, err)
	}
	return nil
}

func (w *Writer) missingSQL(ctx context.Context, t *target) (string, error) {
	sides, err := w.missingSidesSQL(ctx, t)
	if err != nil {
		return "", err
	}
	switch rel, err := describe(ctx, w.conn, t.name); {
	case err != nil:
		return "", err
	case rel == nil && !w.cfg.Create:
		return "", sdk.Errorf(sdk.KindFatal, "", "there is none. Set create_table = true, or run: %s", t.createSQL()+sides)
	case rel == nil:
		if t.made = true; sides == "" {
			t.warnOfNewTable()
		}
		return t.createSQL() + sides, nil
	case !rel.isTable:
		return "", sdk.Errorf(sdk.KindFatal, "", "it is not a table")
	case rel.isRaw():
		return "", sdk.Errorf(sdk.KindFatal, "", "it holds raw records and cannot become a typed table; remove mode, or choose another table")
	default:
		if hint := t.renameHint(rel); hint != "" {
			slog.Warn(hint)
		}
		return strings.TrimSpace(t.extendSQL(rel) + sides), t.checkKeyColumns(rel)
	}
}

func (r *relation) isRaw() bool {
	return r.column("_twg_record_id") != nil && r.column("incarnation") != nil && r.column("headers") != nil && r.column("_twg_position") == nil
}

func (w *Writer) missingSidesSQL(ctx context.Context, t *target) (sql string, err error) {
	var noRefused, noDeleted bool
	err = w.conn.QueryRow(ctx, "select to_regclass($1) is null, to_regclass($2) is null", t.refused, t.deleted).Scan(&noRefused, &noDeleted)
	if noRefused {
		sql += " create table " + t.refused + " (" + refusedLayout + ");"
	}
	switch {
	case err != nil || !t.upsert:
		return sql, err
	case noDeleted:
		return sql + " create table " + t.deleted + " (" + deletedLayout + ");", nil
	}
	upgrade, err := w.upgradeDeletedSQL(ctx, t)
	return sql + upgrade, err
}

func (w *Writer) examine(ctx context.Context, t *target) error {
	commands := []rawtable.Command{rawtable.Insert}
	if t.upsert {
		commands = allCommands
	}
	rel, err := w.usable(ctx, t.name, commands)
	if err != nil {
		return err
	}
	if t.extendSQL(rel) != "" {
		return ErrAltered
	}
	return t.bind(rel)
}

var allCommands = []rawtable.Command{rawtable.Insert, rawtable.Select, rawtable.Update, rawtable.Delete}

// usable describes a table that is durable and whose policies allow the commands.
func (w *Writer) usable(ctx context.Context, name string, commands []rawtable.Command) (*relation, error) {
	rel, err := describe(ctx, w.conn, name)
	if err != nil {
		return nil, err
	} else if rel == nil {
		return nil, ErrAltered
	}
	return rel, rawtable.CheckWritable(ctx, w.conn, rel.oid, commands...)
}
