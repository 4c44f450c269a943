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
	put bool
	version
	// lasting is a remembered delete. It outlives the notes of puts, and its event time
	// keeps out later records, as no tombstone does.
	lasting bool
}

// implies reports that n overtakes whatever old does, which is of its key and stream.
func (n note) implies(old note) bool {
	if old.lasting && (n.put || old.timed && !n.timed) {
		return false
	}
	return n.position >= old.position && n.timestamp >= old.timestamp && (n.put || !old.put) && (!n.timed || old.timed && n.time >= old.time)
}

// notesOf leaves out most notes that a later one implies.
func notesOf(rows []row) (out []note) {
	type place struct {
		key    string
		stream sdk.Stream
		put    bool
	}
	kept := make(map[place]note, len(rows))
	implied := func(n note, byPut bool) bool {
		later, ok := kept[place{n.key, n.stream, byPut}]
		return ok && later.implies(n)
	}
	for _, r := range slices.Backward(rows) {
		if n := (note{r.keyText(), !r.deletes(), r.version(), r.target.remembers && r.deletes()}); !implied(n, true) && !implied(n, false) {
			kept[place{n.key, n.stream, n.put}], out = n, append(out, n)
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
	put                              []bool
}

func (a *noteArrays) add(label string, n note) {
	a.id, a.key = append(a.id, keyID(n.key)), append(a.key, label+" "+printable(n.key))
	a.cluster, a.topic = append(a.cluster, n.stream.Cluster), append(a.topic, n.stream.Topic)
	a.incarnation, a.partition = append(a.incarnation, n.stream.Incarnation), append(a.partition, n.stream.Partition)
	a.position, a.timestamp = append(a.position, n.position), append(a.timestamp, n.timestamp)
	a.time, a.put = append(a.time, pgtype.Int8{Int64: n.time, Valid: n.timed}), append(a.put, n.put)
}

// insertNotesSQL also removes notes that the new ones imply. It looks only at a key's
// latest, because a stream with falling event times leaves one for each record. The count
// has that happen first: afterwards each search would wade through the key's new notes.
const insertNotesSQL = `with n (` + noteColumns + `) as (select * from
		unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::integer[], $6::bigint[], $7::text[], $8::bigint[], $9::bigint[], $10::boolean[])),
	implied as (delete from %[1]s where ctid = any(array(select d.ctid from n, lateral (select ctid, key, timestamp_ms, event_time, is_put from %[1]s
			where (` + keyInStream + `) = (n.key_id, n.cluster, n.topic, n.incarnation, n.partition) and position < n.position order by position desc limit 8) d
		where n.key = d.key and n.timestamp_ms >= d.timestamp_ms and (n.is_put or not d.is_put) and (n.event_time is null or n.event_time >= d.event_time)
			and not ($11 and d.is_put is not true and (n.is_put or n.event_time is null and d.event_time is not null)))) returning 1)
	insert into %[1]s (` + noteColumns + `) select * from n where (select count(*) from implied) >= 0 on conflict (` + deletedKey + `) do nothing`

const noteColumns = deletedKey + ", key, timestamp_ms, event_time, is_put"

// insertNotes has its statement planned anew each time: the table is often empty at first.
func (w *Writer) insertNotes(ctx context.Context, t *target, rows []row) error {
	a, label := noteArrays{}, t.basis().label()
	for _, n := range notesOf(rows) {
		a.add(label, n)
	}
	_, err := w.conn.Exec(ctx, fmt.Sprintf(insertNotesSQL, t.deleted), pgx.QueryExecModeDescribeExec,
		a.id, a.cluster, a.topic, a.incarnation, a.partition, a.position, a.key, a.timestamp, a.time, a.put, t.remembers)
	return err
}

// readNotes takes a note from before is_put for a put wherever puts were noted.
// Like insertNotes, it is planned anew each time.
func (w *Writer) readNotes(ctx context.Context, t *target, label string, keys [][16]byte, visit func(key [16]byte, n note)) error {
	rows, err := w.conn.Query(ctx, "select "+deletedKey+", timestamp_ms, event_time is not null, coalesce(event_time, 0), coalesce(is_put, $2) from "+t.deleted+
		" where key_id = any($1) and "+labelSQL+" = $3", pgx.QueryExecModeDescribeExec, keys, !t.tracked, label)
	if err != nil {
		return err
	}
	var id [16]byte
	var n note
	_, err = pgx.ForEachRow(rows, []any{&id, &n.stream.Cluster, &n.stream.Topic, &n.stream.Incarnation, &n.stream.Partition, &n.position, &n.timestamp, &n.timed, &n.time, &n.put}, func() error {
		visit(id, n)
		return nil
	})
	return err
}
