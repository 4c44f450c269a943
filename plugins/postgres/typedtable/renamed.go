package typedtable

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
)

// sighting is the name and setting under which an appending table was opened. As JSON
// it is a key in the store's targets, where the file is the row's own xmin: a row that
// came from a dump has another, and its oid means nothing.
type sighting struct {
	Table, Target, Topic string
	OID                  uint32
}

const (
	// sightSQL adds a sighting and returns the earlier ones.
	sightSQL = `with noted as (insert into {targets} as t values ($1, $2, txid_current() % 4294967296)
			on conflict (target) do update set file = excluded.file where t.file::text <> t.xmin::text)
		select target from {targets} where table_oid = $2 and file::text = xmin::text and target like '{"Table":%' order by 1`
	// treeSQL are the relations that have the rows of table $1. pg_partition_tree lacks a hypertable's chunks.
	treeSQL     = `with recursive tree (relid) as (select $1::oid union select inhrelid from tree join pg_inherits on inhparent = relid) `
	strandedSQL = treeSQL + `select exists (select from tree where pg_relation_size(relid) > 0)
		and exists (select from {streams} s join {coverage} c on c.stream = s.id where target = $2 and $3 in ('', topic) and reason = '')
		and not exists (select from {targets} where target = $4)`
)

// checkRenamed refuses a table whose positions were left under its former name.
func (w *Writer) checkRenamed(ctx context.Context, r route, t *target) error {
	if t.upsert {
		return nil
	}
	now := sighting{t.name, w.cfg.Pattern.String(), r.topic, t.rel.oid}
	rows, _ := w.conn.Query(ctx, w.store.Expand(sightSQL), now.key(), now.OID)
	keys, err := pgx.CollectRows(rows, pgx.RowTo[string])
	for i := 0; err == nil && i < len(keys); i++ {
		err = w.supersede(ctx, t, now, keys[i])
	}
	return err
}

func (s sighting) key() string {
	text, _ := json.Marshal(s) // cannot fail
	return string(text)
}

func (s sighting) renames(old sighting) bool {
	return s.Table != old.Table && s.Target != old.Target && (s.Topic == old.Topic || s.Topic == "" || old.Topic == "")
}

func (w *Writer) supersede(ctx context.Context, t *target, now sighting, key string) error {
	var old sighting
	if err := json.Unmarshal([]byte(key), &old); err != nil || !now.renames(old) {
		return err
	}
	if err := w.checkStranded(ctx, t, old); err != nil {
		return err
	}
	_, err := w.conn.Exec(ctx, w.store.Expand("delete from {targets} where target = $1"), key)
	return err
}

func (w *Writer) checkStranded(ctx context.Context, t *target, old sighting) error {
	var stranded bool
	err := w.conn.QueryRow(ctx, w.store.Expand(strandedSQL), old.OID, old.Target, old.Topic, t.waiver()).Scan(&stranded)
	if err != nil || !stranded {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "it was renamed from %s, and its positions are recorded under table = %q, so rows could be written twice. To move the positions, stop all hosts and run: %s %s",
		old.Table, old.Target, w.store.AdoptSQL(pgstore.Use{Target: old.Target, Topic: old.Topic}), w.adviseWaiver(t))
}

// waiver is the key in targets by which a person accepts repeated rows.
func (t *target) waiver() string { return "repeats in " + t.name }

func (w *Writer) adviseWaiver(t *target) string {
	return fmt.Sprintf("To write them again on purpose, run: insert into %s values (%s, 0, 0);", w.store.Expand("{targets}"), pgstore.Literal(t.waiver()))
}
