package typedtable

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

// note is a row of TABLE_deleted. A key can have several in one stream: merged into one,
// an early tombstone and a late delete of an old event would undo a row that neither does.
type note struct {
	key string
	version
}

// implies reports that v, which is later in old's stream, overtakes whatever old does.
func (v version) implies(old version) bool {
	return v.timestamp >= old.timestamp && (!v.timed || old.timed && v.time >= old.time)
}

// notesOf leaves out most notes that a later one implies.
func notesOf(rows []row) (out []note) {
	type place struct {
		key    string
		stream sdk.Stream
	}
	kept := make(map[place]version, len(rows))
	for _, r := range slices.Backward(rows) {
		n := note{r.keyText(), r.version()}
		if later, ok := kept[place{n.key, n.stream}]; !ok || later.position < n.position || !later.implies(n.version) {
			kept[place{n.key, n.stream}], out = n.version, append(out, n)
		}
	}
	return out
}

// noteArrays are notes by column.
type noteArrays struct {
	id                               [][16]byte
	key, cluster, topic, incarnation []string
	partition                        []int32
	position, timestamp              []int64
	time                             []pgtype.Int8
}

func (a *noteArrays) add(n note) {
	a.id, a.key = append(a.id, keyID(n.key)), append(a.key, printable(n.key))
	a.cluster, a.topic = append(a.cluster, n.stream.Cluster), append(a.topic, n.stream.Topic)
	a.incarnation, a.partition = append(a.incarnation, n.stream.Incarnation), append(a.partition, n.stream.Partition)
	a.position, a.timestamp = append(a.position, n.position), append(a.timestamp, n.timestamp)
	a.time = append(a.time, pgtype.Int8{Int64: n.time, Valid: n.timed})
}

// insertNotesSQL also removes notes that the new ones imply. It looks only at a key's
// latest, because a stream with falling event times leaves one for each record.
const insertNotesSQL = `with n (` + noteColumns + `) as (select * from
		unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::integer[], $6::bigint[], $7::text[], $8::bigint[], $9::bigint[])),
	implied as (delete from %[1]s where ctid = any(array(select d.ctid from n, lateral (select ctid, timestamp_ms, event_time from %[1]s
			where (` + keyInStream + `) = (n.key_id, n.cluster, n.topic, n.incarnation, n.partition) and position < n.position order by position desc limit 8) d
		where n.timestamp_ms >= d.timestamp_ms and (n.event_time is null or n.event_time >= d.event_time))))
	insert into %[1]s (` + noteColumns + `) select * from n on conflict (` + deletedKey + `) do nothing`

const noteColumns = deletedKey + ", key, timestamp_ms, event_time"

// insertNotes has its statement planned anew each time: the table is often empty at first.
func (w *Writer) insertNotes(ctx context.Context, t *target, rows []row) error {
	var a noteArrays
	for _, n := range notesOf(rows) {
		a.add(n)
	}
	_, err := w.conn.Exec(ctx, fmt.Sprintf(insertNotesSQL, t.deleted), pgx.QueryExecModeDescribeExec,
		a.id, a.cluster, a.topic, a.incarnation, a.partition, a.position, a.key, a.timestamp, a.time)
	return err
}

func (w *Writer) readNotes(ctx context.Context, t *target, keys [][16]byte, visit func(key [16]byte, v version)) error {
	rows, err := w.conn.Query(ctx, "select "+deletedKey+", timestamp_ms, event_time is not null, coalesce(event_time, 0) from "+t.deleted+" where key_id = any($1)", keys)
	if err != nil {
		return err
	}
	var id [16]byte
	var v version
	_, err = pgx.ForEachRow(rows, []any{&id, &v.stream.Cluster, &v.stream.Topic, &v.stream.Incarnation, &v.stream.Partition, &v.position, &v.timestamp, &v.timed, &v.time}, func() error {
		visit(id, v)
		return nil
	})
	return err
}
