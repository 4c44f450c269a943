package typedtable

import (
	"context"
	"fmt"
	"maps"
	"slices"
)

// dropLate takes out of k the rows that lose to a remembered delete. None is under way
// elsewhere, because a transaction with deletes has its turn alone.
func (w *Writer) dropLate(ctx context.Context, k *work) error {
	if err := w.exec(ctx, ""); err != nil {
		return err
	}
	late := map[row]bool{}
	for _, t := range k.targets {
		if err := w.findLate(ctx, t, k.rowsOf(t), late); err != nil {
			return fmt.Errorf("read %s: %w", t.deleted, err)
		}
	}
	k.rows = slices.DeleteFunc(k.rows, func(r row) bool { return late[r] })
	return nil
}

func (w *Writer) findLate(ctx context.Context, t *target, rows []row, late map[row]bool) error {
	ids, known := make([][16]byte, len(rows)), make(map[[16]byte]deletes, len(rows))
	for i, r := range rows {
		ids[i] = keyID(r.keyText())
		known[ids[i]] = nil
	}
	err := w.readNotes(ctx, t, t.basis().label(), slices.Collect(maps.Keys(known)), func(id [16]byte, n note) {
		if !n.put {
			known[id] = known[id].with(n.version)
		}
	})
	for i, r := range rows {
		if id := ids[i]; r.deletes() {
			known[id] = known[id].with(r.version())
		} else if known[id].beat(r.version()) {
			late[r] = true
		}
	}
	return err
}
