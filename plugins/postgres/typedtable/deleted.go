package typedtable

import (
	"context"
	"crypto/sha256"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
)

// While a record may still be retried, TABLE_deleted has the version of each key
// that the table itself cannot tell: of deleted keys, and of all keys if rows have
// no position. Keys are text there, so a change of their type does not touch it.
const (
	deletedLayout = `key_id uuid, key text not null, ` + streamLayout + `, event_time bigint, primary key (` + deletedKey + `)`
	deletedKey    = `key_id, cluster, topic, incarnation, partition`
)

func (r row) keyText() string {
	return list(r.target.contract.PrimaryKey, func(name string) string {
		c := r.target.index(name)
		return strconv.QuoteToASCII(string(copyvalue.Key(r.target.contract.Columns[c].Type, r.values.Columns[c], r.i)))
	})
}

func keyID(text string) [16]byte {
	sum := sha256.Sum256([]byte(text))
	return [16]byte(sum[:])
}

// awaitedSQL is true while a refused record may become a row of t.
func (w *Writer) awaitedSQL(ctx context.Context, t *target) (sql string, err error) {
	tables := []string{t.refused}
	if p := w.cfg.Pattern; p.byContract() && p.byTopic() {
		tables, err = w.store.RefusedTables(ctx, w.conn, t.stored)
	} else if p.byContract() {
		tables, err = w.store.RefusedTables(ctx, w.conn, "")
	}
	for _, name := range tables {
		sql += "exists (select from " + name + ") or "
	}
	return sql + "false", err
}

func (w *Writer) noteDeleted(ctx context.Context, t *target, rows []row) error {
	if t.tracked {
		rows = filter(rows, row.deletes)
	}
	if len(rows) == 0 {
		return nil
	}
	sql, err := w.awaitedSQL(ctx, t)
	if err != nil {
		return err
	}
	var awaited bool
	if err := w.conn.QueryRow(ctx, "select "+sql).Scan(&awaited); err != nil || !awaited {
		return err
	}
	return w.insertNotes(ctx, t, rows)
}

// notes are rows of TABLE_deleted, as arrays.
type notes struct {
	id                               [][16]byte
	key, cluster, topic, incarnation []string
	partition                        []int32
	position, timestamp              []int64
	time                             []pgtype.Int8
}

func (n *notes) add(key string, v version) {
	n.id, n.key = append(n.id, keyID(key)), append(n.key, printable(key))
	n.cluster, n.topic = append(n.cluster, v.stream.Cluster), append(n.topic, v.stream.Topic)
	n.incarnation, n.partition = append(n.incarnation, v.stream.Incarnation), append(n.partition, v.stream.Partition)
	n.position, n.timestamp = append(n.position, v.position), append(n.timestamp, v.timestamp)
	n.time = append(n.time, pgtype.Int8{Int64: v.time, Valid: v.timed})
}

// insertNotes keeps the greatest of each number. A missing event time beats any.
func (w *Writer) insertNotes(ctx context.Context, t *target, rows []row) error {
	var n notes
	for _, r := range rows {
		n.add(r.keyText(), r.version())
	}
	const columns = deletedKey + ", key, position, timestamp_ms, event_time"
	_, err := w.conn.Exec(ctx, "insert into "+t.deleted+" as d ("+columns+") select "+deletedKey+`, min(key), max(position), max(timestamp_ms),
			case count(event_time) when count(*) then max(event_time) end
		from unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::integer[], $6::text[], $7::bigint[], $8::bigint[], $9::bigint[]) n (`+columns+`)
		group by `+deletedKey+" on conflict ("+deletedKey+`) do update set
			position = greatest(d.position, excluded.position), timestamp_ms = greatest(d.timestamp_ms, excluded.timestamp_ms),
			event_time = case when (d.event_time, excluded.event_time) is not null then greatest(d.event_time, excluded.event_time) end`,
		n.id, n.cluster, n.topic, n.incarnation, n.partition, n.key, n.position, n.timestamp, n.time)
	return err
}

func (w *Writer) readDeleted(ctx context.Context, t *target, of []row) (map[[16]byte][]version, error) {
	ids := make([][16]byte, len(of))
	for i, r := range of {
		ids[i] = keyID(r.keyText())
	}
	rows, err := w.conn.Query(ctx, "select "+deletedKey+", position, timestamp_ms, event_time is not null, coalesce(event_time, 0) from "+t.deleted+" where key_id = any($1)", ids)
	if err != nil {
		return nil, err
	}
	out := map[[16]byte][]version{}
	var id [16]byte
	var v version
	_, err = pgx.ForEachRow(rows, []any{&id, &v.stream.Cluster, &v.stream.Topic, &v.stream.Incarnation, &v.stream.Partition, &v.position, &v.timestamp, &v.timed, &v.time}, func() error {
		out[id] = append(out[id], v)
		return nil
	})
	return out, err
}

// clearDeleted removes the notes once no record is awaited. Going by ctid spares
// one that another transaction renews meanwhile, for a record it has just refused.
func (w *Writer) clearDeleted(ctx context.Context, t *target) error {
	awaited, err := w.awaitedSQL(ctx, t)
	if err != nil {
		return err
	}
	return w.exec(ctx, "delete from "+t.deleted+" where ctid = any(array(select ctid from "+t.deleted+" where not ("+awaited+") for update skip locked))")
}

// tryDeleted makes sure that the table is twg's before it clears anything.
func (w *Writer) tryDeleted(ctx context.Context, t *target) error {
	if !t.upsert {
		return nil
	}
	if _, err := w.usable(ctx, t.deleted, allCommands); err != nil {
		return err
	}
	if err := w.insertNotes(ctx, t, nil); err != nil {
		return sideProblem(t.deleted, deletedLayout, err)
	}
	return w.clearDeleted(ctx, t)
}
