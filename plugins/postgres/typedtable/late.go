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
			n.lasting = true
			known[id] = append(known[id], n)
		}
	})
	for i, r := range rows {
		if id := ids[i]; r.deletes() {
			known[id] = known[id].with(note{version: r.version(), lasting: true})
		} else if known[id].beat(r.version()) {
			late[r] = true
		}
	}
	return err
}

// deletes are those of one key.
type deletes []note

func (d deletes) with(n note) deletes {
	n.nanos = 0 // as when it is stored
	return append(slices.DeleteFunc(d, func(old note) bool { return n.stream == old.stream && n.implies(old) }), n)
}

// beat compares as winsSQL does. A tie goes to v, which arrives last.
func (d deletes) beat(v version) bool {
	return slices.ContainsFunc(d, func(n note) bool {
		c := v.compareTime(n.version)
		return c < 0 || c == 0 && !v.follows(n.version)
	})
}
