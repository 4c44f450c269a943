// Package pgstore keeps coverage, cursors and epochs of a raw table in tables
// beside it, so that they change in the transaction of the rows.
//
// docs/internals/storage.md has the rules; the tables are in schema.go. Functions take
// the connection to work on; nothing is cached here, because a database can
// be restored between two connections.
package pgstore

import (
	"context"

	"github.com/twg-io/twg/plugins/postgres/copyrow"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// Store is the tables in one schema, for one raw table.
type Store struct {
	target string // the raw table's name
	table  Target
	t      tables
	// witnesses says that the role may keep them. A lone sink has no other need of floors.
	witnesses bool
}

// Target is the raw table that coverage is about.
type Target struct {
	Name string // schema.table
	SQL  string // the same, quoted
	OID  uint32
	// File is its pg_relation_filenode, which changes when it is truncated or
	// rewritten. Of a partitioned table it is the sum over the partitions.
	File        int64
	Partitioned bool
	// Typed says that Name stands for typed tables. The other fields are zero then.
	Typed bool
}

// New returns the store in schema for a raw table.
func New(schema string, table Target) *Store {
	return &Store{target: table.Name, table: table, t: newTables(schema)}
}

// streamID is a stream's key. It is random: were it counted, then streams that
// are entered anew, after their table was emptied, would get the coverage of
// others.
type streamID = [16]byte

// stream is a stream's row.
type stream struct {
	id    streamID
	epoch sdk.Epoch
	owner string
	floor int64 // the raw floor
}

// lock is how a look-up holds the rows that it finds.
type lock string

const (
	noLock    lock = ""
	forShare  lock = "for share"
	forUpdate lock = "for update"
)

// find reads the rows of streams; a stream that has none is not in the result.
// Locks are taken in the order of the ids.
func (st *Store) find(ctx context.Context, q querier, streams []sdk.Stream, l lock) (map[sdk.Stream]stream, error) {
	n := columnsOf(streams)
	out := make(map[sdk.Stream]stream, len(streams))
	var s stream
	var nth, epoch int64
	into := []any{&nth, &s.id, &epoch, &s.epoch.Token, &s.owner, &s.floor}
	err := forEach(ctx, q, st.t.expand(findSQL(l)), []any{st.target, n.cluster, n.topic, n.incarnation, n.partition}, into, func() error {
		s.epoch.Number = uint64(epoch)
		out[streams[nth-1]] = s
		return nil
	})
	return out, nameUnencodable(err, streams)
}

func findSQL(l lock) string {
	const columns = "select w.nth, s.id, s.epoch, s.token, s.owner, s.raw_floor "
	const named = `from unnest((select $2::text[]), (select $3::text[]), (select $4::text[]), (select $5::integer[])) with ordinality w (c, t, i, p, nth),
		lateral (select * from {streams} where (target, cluster, topic, incarnation, partition) = ($1, w.c, w.t, w.i, w.p) limit 1) s`
	if l == noLock {
		return columns + named
	}
	return columns + "from (select s.id, w.nth " + named + " order by 1) w, lateral (select * from {streams} where id = w.id " + string(l) + ") s"
}

// ensure makes the rows of streams that have none.
func (st *Store) ensure(ctx context.Context, q querier, streams []sdk.Stream) error {
	if len(streams) == 0 {
		return nil
	}
	for _, s := range streams {
		if err := copyrow.Check(s); err != nil {
			return sdk.Errorf(sdk.KindFatal, "", "stream %s: %w", s, err)
		}
	}
	n := columnsOf(streams)
	_, err := q.Exec(ctx, `insert into `+st.t.streams+` (target, cluster, topic, incarnation, partition)
		select $1, * from unnest($2::text[], $3::text[], $4::text[], $5::integer[]) order by 2, 3, 4, 5 on conflict do nothing`,
		st.target, n.cluster, n.topic, n.incarnation, n.partition)
	return nameUnencodable(err, streams)
}

// columns are streams as arrays.
type columns struct {
	cluster, topic, incarnation []string
	partition                   []int32
}

func columnsOf(streams []sdk.Stream) columns {
	var c columns
	for _, s := range streams {
		c.cluster, c.topic = append(c.cluster, s.Cluster), append(c.topic, s.Topic)
		c.incarnation, c.partition = append(c.incarnation, s.Incarnation), append(c.partition, s.Partition)
	}
	return c
}

// distinct sorts out streams that are named twice.
func distinct(streams []sdk.Stream) []sdk.Stream {
	var out []sdk.Stream
	seen := map[sdk.Stream]bool{}
	for _, s := range streams {
		if !seen[s] {
			seen[s], out = true, append(out, s)
		}
	}
	return out
}

// fence says why epoch e is not the one of a stream's row; empty: it is.
func fence(k sdk.Stream, s stream, e sdk.Epoch) string {
	raw := ledger.Account{Key: ledger.RawKey(k), Epoch: s.epoch, Owner: s.owner}
	if err := raw.Fence(e); err != nil && useEpoch {
		return err.Error()
	}
	return ""
}
