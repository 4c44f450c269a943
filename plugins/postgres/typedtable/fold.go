package typedtable

import "slices"

// fold leaves out the rows that make no difference to the table in the end. Most
// keys are left with one row. first has each key's first one, so one statement can
// write them all; the rest must follow.
func (t *target) fold(rows []row) (first, rest []row, err error) {
	if !t.foldable() {
		return nil, rows, nil
	}
	before, err := t.chain(rows)
	first = make([]row, 0, len(rows))
	for i, b := range before {
		if b == noRow {
			first = append(first, rows[i])
		} else if b != leftOut {
			rest = append(rest, rows[i])
		}
	}
	return first, rest, err
}

// foldable is false if only the server can compare keys or event times.
func (t *target) foldable() bool {
	if len(t.eventTime) > 0 && !slices.Contains(timeKinds, t.contract.Columns[t.eventTime[0].source].Type.Kind) {
		return false
	}
	return !slices.ContainsFunc(t.keys, func(f field) bool { return f.folded || !f.typ.Canonical() })
}

const noRow, leftOut = -1, -2

// chain links each row that stays to the one that stays before it with its key.
func (t *target) chain(rows []row) (before []int, err error) {
	before = make([]int, len(rows))
	last := make(map[string]int, len(rows))
	var key []byte
	for i, r := range rows {
		if key, err = r.appendFields(key[:0], t.keys); err != nil {
			return nil, err
		}
		top, seen := last[string(key)]
		if !seen {
			top = noRow
		}
		for top != noRow && r.supersedes(rows[top]) {
			before[top], top = leftOut, before[top]
		}
		before[i], last[string(key)] = top, i
	}
	return before, nil
}

// supersedes reports that r has the same effect with or without old before it,
// whatever the table holds.
func (r row) supersedes(old row) bool {
	resets := r.target.ownColumns && old.deletes() && !r.deletes()
	return !resets && r.target.outranks(r.version(), old.version()) && !r.keepsValueOf(old) && !r.mayKeepFieldOf(old)
}

func (r row) keepsValueOf(old row) bool {
	return r.partial() && slices.ContainsFunc(r.target.fields, func(f field) bool {
		return r.keepsWhole(f.source) && !old.keepsWhole(f.source)
	})
}

func (r row) mayKeepFieldOf(old row) bool {
	names := r.values.UnchangedFields(r.i)
	return len(names) > 0 && !slices.Equal(names, old.values.UnchangedFields(old.i))
}
