package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"sync"
	"time"

	_ "modernc.org/sqlite" // the driver

	"github.com/twg-io/twg/sdk/ledger"
)

// schema ends with a write, which syncs the log. Otherwise a commit that a killed
// process wrote but never synced could be read, and reported as durable.
const schema = `
create table if not exists records (
	cluster text not null, topic text not null, incarnation text not null, partition integer not null,
	position integer not null, _twg_record_id blob not null,
	timestamp_ms integer not null, timestamp_kind integer not null, key blob, value blob, headers text,
	primary key (cluster, topic, incarnation, partition, position));
create table if not exists _twg_ledger (key text primary key, value blob not null) without rowid;
insert or replace into _twg_ledger values ('opened', randomblob(16))`

// database is opened at its first use, because Configure must not touch it.
type database struct {
	path     string
	lockWait time.Duration

	mu      sync.Mutex
	pool    *sql.DB
	file    os.FileInfo
	writing chan struct{} // writers queue here, since SQLite's own lock is not fair
}

func (d *database) open(ctx context.Context) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.pool != nil {
		return nil
	}
	pool, err := sql.Open("sqlite", d.dsn())
	if err != nil {
		return err
	}
	if _, err = pool.ExecContext(ctx, schema); err == nil {
		d.file, err = os.Stat(d.path)
	}
	if err != nil {
		return errors.Join(err, pool.Close())
	}
	d.pool, d.writing = pool, make(chan struct{}, 1)
	return nil
}

// dsn asks for commits that survive a loss of power, and for transactions that take
// the write lock before they read the ledger.
func (d *database) dsn() string {
	wait := fmt.Sprintf("busy_timeout(%d)", d.lockWait.Milliseconds())
	options := url.Values{"_txlock": {"immediate"}, "_pragma": {wait, "journal_mode(wal)", "synchronous(full)", "fullfsync(on)"}}
	return (&url.URL{Scheme: "file", Path: d.path, RawQuery: options.Encode()}).String()
}

// transact commits what f does to rows and ledger, or none of it.
func (d *database) transact(ctx context.Context, write bool, f func(*sql.Tx, *ledger.Tx) error) error {
	if err := d.open(ctx); err != nil {
		return fmt.Errorf("open %s: %w", d.path, err)
	}
	if write {
		select {
		case d.writing <- struct{}{}:
			defer func() { <-d.writing }()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err := d.run(ctx, write, f); err != nil {
		return fmt.Errorf("database %s: %w", d.path, err)
	}
	return d.checkFile()
}

func (d *database) run(ctx context.Context, write bool, f func(*sql.Tx, *ledger.Tx) error) error {
	tx, err := d.pool.BeginTx(ctx, &sql.TxOptions{ReadOnly: !write})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after Commit
	env := ledger.Env{Now: time.Now, Random: rand.Read}
	if err := ledger.Run(entries{tx}, env, func(book *ledger.Tx) error { return f(tx, book) }); err != nil {
		return err
	}
	return tx.Commit()
}

// checkFile keeps a commit to a deleted file from being reported as durable. The
// session fails, and the host starts a new process.
func (d *database) checkFile() error {
	if now, err := os.Stat(d.path); err != nil || !os.SameFile(now, d.file) {
		return fmt.Errorf("%s was removed or replaced while it was open", d.path)
	}
	return nil
}
