package pgstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// layout is the version of the tables. It is raised when a reader of the old
// ones would be wrong.
const layout = 3

// tables are the names, quoted.
type tables struct {
	schema, layout, targets, streams, coverage, cursors, backends string // of layout 2
	floors, windows                                               string // of layout 3

	names *strings.Replacer
}

func newTables(schema string) tables {
	in := func(table string) string { return pgx.Identifier{schema, table}.Sanitize() }
	t := tables{schema: pgx.Identifier{schema}.Sanitize(), layout: in("layout"), targets: in("targets"), streams: in("streams"), coverage: in("coverage"),
		cursors: in("cursors"), backends: in("backends"), floors: in("floors"), windows: in("windows")}
	t.names = strings.NewReplacer("{layout}", t.layout, "{targets}", t.targets, "{streams}", t.streams,
		"{coverage}", t.coverage, "{cursors}", t.cursors, "{backends}", t.backends, "{floors}", t.floors, "{windows}", t.windows)
	return t
}

// The tables of layout 2, which makeThree turns into those of layout 3. Rows of
// streams and coverage are updated with every transaction, so their pages have
// room for the next version. backends is unlogged: what it
// says ends with the server's processes. There are no foreign keys, because
// each would cost a look-up a row.
const makeTwo = `
create table if not exists {layout} (version integer not null);
create table if not exists {targets} (
	target text primary key,
	table_oid oid not null,
	file bigint not null
);
create table if not exists {streams} (
	id uuid primary key default gen_random_uuid(),
	target text not null,
	cluster text not null,
	topic text not null,
	incarnation text not null,
	partition integer not null,
	epoch bigint not null default 0 check (epoch >= 0),
	token uuid not null default '00000000-0000-0000-0000-000000000000',
	owner text not null default '',
	unique (target, cluster, topic, incarnation, partition)
) with (fillfactor = 50);
create table if not exists {coverage} (
	stream uuid not null,
	lane text not null,
	reason text not null,
	from_position bigint not null check (from_position >= 0),
	next_position bigint not null check (next_position > from_position and next_position <= 281474976710656),
	crc integer not null,
	primary key (stream, lane, reason, from_position)
) with (fillfactor = 50);
comment on column {coverage}.reason is 'empty: held; else the positions will never be delivered, and why';
comment on column {coverage}.crc is 'CRC-32C of the stream''s names and of the row, so that a damaged one is not believed';
create table if not exists {cursors} (
	stream uuid not null,
	position bigint not null,
	token bytea not null,
	crc integer not null,
	primary key (stream, position)
);
create unlogged table if not exists {backends} (
	pid integer not null,
	started timestamptz not null,
	session uuid not null,
	stream uuid not null,
	primary key (stream, pid, started)
);
insert into {layout} select 2 where not exists (select from {layout});
`

// What layout 3 adds. Raw coverage is stored as in layout 2: what is below a
// stream's raw floor was pruned, whatever coverage says, so that pruning
// changes one row and gets in no writer's way. Windows have their target, too,
// so that a claim is a walk along one index. layout has no key, and without a
// replica identity a publication for all tables would forbid updating it.
const makeThree = `
alter table {streams} add column if not exists raw_floor bigint not null default 0 check (raw_floor >= 0);
comment on column {streams}.raw_floor is 'positions below it were pruned from the raw table, whatever coverage says';
comment on column {coverage}.reason is 'empty: held; set_aside: the lane''s sink refused it; else the positions will never be delivered, and why';
create table if not exists {floors} (
	stream uuid not null,
	lane text not null,
	live_floor bigint not null default 0 check (live_floor >= 0),
	primary key (stream, lane)
) with (fillfactor = 50);
create table if not exists {windows} (
	id bigint generated always as identity primary key,
	target text not null,
	lane text not null,
	stream uuid not null,
	from_position bigint not null check (from_position >= 0),
	next_position bigint not null check (next_position > from_position and next_position <= 281474976710656),
	state text not null check (state in ('open', 'claimed', 'unrecoverable')),
	retry_set_aside boolean not null default false,
	holder text not null default '',
	fence bigint not null default 0,
	lease_version bigint not null default 0,
	lease_until timestamptz not null default 'epoch'
);
create index if not exists windows_by_claims on {windows} (target, lane, fence, id);
create index if not exists windows_by_position on {windows} (stream, lane, from_position);
alter table {layout} replica identity full;
update {layout} set version = 3 where version < 3;
`

func (t tables) expand(sql string) string { return t.names.Replace(sql) }

// Expand puts the store's quoted names in place of {targets}, {streams} and so on.
func (st *Store) Expand(sql string) string { return st.t.expand(sql) }

// ddlLock is the key of the advisory lock under which the tables are made:
// "create ... if not exists" fails when two do it at the same time.
const ddlLock = 0x74776764646c

// Alone runs f in a transaction beside which nobody else makes tables. A process that
// stands still in f holds back the others for some seconds, and one whose commit waits for
// a standby does so without end. So readers come here only if a table is missing.
func Alone(ctx context.Context, conn *pgx.Conn, f func(pgx.Tx) error) error {
	return inTx(ctx, conn, func(tx pgx.Tx) error {
		// What others have made since the transaction began, the server process hears
		// of when it locks a table, and not while it waits for an advisory lock: it may
		// still believe that there is no such schema.
		if _, err := tx.Exec(ctx, fmt.Sprintf("select pg_advisory_xact_lock(%d); select from pg_catalog.pg_namespace limit 0", int64(ddlLock))); err != nil {
			return err
		}
		return f(tx)
	})
}

// Open makes the tables that are missing, brings those of an older layout up
// to this one, and refuses those of a later one, or ones that a crash would
// empty.
func (st *Store) Open(ctx context.Context, conn *pgx.Conn) error {
	err := st.upgrade(ctx, conn)
	if err == nil {
		err = st.check(ctx, conn)
	}
	if err == nil && st.table.Typed {
		err = st.openTyped(ctx, conn)
	} else if err == nil {
		err = st.openRaw(ctx, conn)
	}
	if err == nil {
		err = st.notePartitions(ctx, conn)
	}
	if err != nil {
		return fmt.Errorf("open offset store in schema %s: %w", st.t.schema, err)
	}
	return nil
}
