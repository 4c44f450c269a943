package typedtable

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
)

// admitRetries takes out of k what must not be written out of order: retries that
// somebody else has dealt with, and rows whose key was deleted after them.
func (w *Writer) admitRetries(ctx context.Context, k *work, pieces []*Piece) error {
	if err := w.exec(ctx, ""); err != nil {
		return err
	}
	released, err := w.release(ctx, pieces)
	if err != nil {
		return fmt.Errorf("remove retried records: %w", err)
	}
	gone := func(r record) bool { return r.retries() && !released[r] }
	k.rows = slices.DeleteFunc(k.rows, func(r row) bool { return gone(r.record()) })
	k.refusals = slices.DeleteFunc(k.refusals, func(r refusal) bool { return gone(r.record) })
	if !w.cfg.Upsert {
		return nil
	}
	for _, t := range k.targets {
		if err := w.dropOvertaken(ctx, k, t); err != nil {
			return fmt.Errorf("read %s: %w", t.deleted, err)
		}
	}
	return nil
}

// release removes retried records from the refused ones, and returns those that
// were still there. They may have been refused under another contract.
func (w *Writer) release(ctx context.Context, pieces []*Piece) (map[record]bool, error) {
	tables, err := w.store.RefusedTables(ctx, w.conn, "")
	if err != nil {
		return nil, err
	}
	records, released, b := retried(pieces), map[record]bool{}, &pgx.Batch{}
	ids := slices.Collect(maps.Keys(records))
	for _, name := range tables {
		b.Queue("delete from "+name+" where _twg_record_id = any($1) returning _twg_record_id", ids).Query(func(rows pgx.Rows) error {
			found, err := pgx.CollectRows(rows, pgx.RowTo[[16]byte])
			for _, id := range found {
				released[records[id]] = true
			}
			return err
		})
	}
	return released, w.conn.SendBatch(ctx, b).Close()
}

// retried has each record once, even if it was sent twice.
func retried(pieces []*Piece) map[[16]byte]record {
	out := map[[16]byte]record{}
	for _, p := range pieces {
		for at := p.Rows.From; at < p.Rows.To && p.retries(); at++ {
			out[p.Batch.ID(at)] = record{p, at}
		}
	}
	return out
}

func (w *Writer) dropOvertaken(ctx context.Context, k *work, t *target) error {
	labels, err := w.labelsOf(ctx, t)
	for i := 0; err == nil && i < len(labels); i++ {
		var overtaken map[row]bool
		overtaken, err = w.overtaken(ctx, t, labels[i], filter(k.rows, func(r row) bool { return r.target == t && r.piece.retries() }))
		if was := t.basisOf(labels[i]); was.settles(t.basis()) {
			k.rows = slices.DeleteFunc(k.rows, func(r row) bool { return overtaken[r] })
		} else {
			k.doubt(overtaken, was, labels[i])
		}
	}
	return err
}

// overtaken finds the rows that a note with the label overtakes.
func (w *Writer) overtaken(ctx context.Context, t *target, label string, rows []row) (map[row]bool, error) {
	by, byKey, out := t.basisOf(label), map[[16]byte][]row{}, map[row]bool{}
	for _, r := range filter(rows, func(r row) bool { return r.has(by.key) }) {
		id := keyID(r.textOf(by.key))
		byKey[id] = append(byKey[id], r)
	}
	return out, w.readNotes(ctx, t, label, slices.Collect(maps.Keys(byKey)), func(id [16]byte, n note) {
		for _, r := range byKey[id] {
			out[r] = out[r] || r.overtakenBy(n, by)
		}
	})
}

// overtakenBy reports that, had r come in its turn, the noted change would have undone it.
// A delete never stands in for a tombstone: it may have lost to a row that the tombstone removes.
func (r row) overtakenBy(n note, by basis) bool {
	v := r.version()
	if !n.put && begunAnew(v.stream, n.stream) { // it brings its own deletes again
		return false
	}
	v.nanos = 0 // notes have none
	if by.time != "" {
		v.time, _, v.timed = r.timeIn(r.target.index(by.time))
	}
	return (n.put || !r.deletes() || v.timed) && v.yieldsTo(n.version)
}

// yieldsTo lets event times tell the turns if nothing else does, as between files.
func (v version) yieldsTo(noted version) bool {
	if v.stream != noted.stream && v.follows(noted) && noted.follows(v) {
		return v.compareTime(noted) < 0
	}
	return !v.follows(noted) && v.compareTime(noted) <= 0
}
