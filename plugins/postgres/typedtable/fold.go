package typedtable

import "slices"

// fold leaves out the rows that make no difference to the table in the end. Most
// keys are left with one row. first has each key's first one, so one statement can
// write them all; the rest must follow one by one.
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

// chain links each row that stays to the one that stays before it with its key. If
// others have lost to a row, one that leaves columns unchanged does not replace it:
// should the table refuse that row, they have not lost, and their values are kept.
func (t *target) chain(rows []row) (before []int, err error) {
	before = make([]int, len(rows))
	won := make([]bool, len(rows))
	last := make(map[string]int, len(rows))
	var key []byte
	for i, r := range rows {
		if key, err = r.appendFields(key[:0], t.keys); err != nil {
			return nil, err
		}
		top, seen := last[string(key)]
		if !seen {
			top = noRow
		} else if r.losesTo(rows[top]) {
			before[i], won[top] = leftOut, true
			continue
		}
		for top != noRow && r.supersedes(rows[top]) && (!won[top] || !r.partial()) {
			before[top], top = leftOut, before[top]
		}
		before[i], last[string(key)] = top, i
	}
	return before, nil
}

// losesTo reports that r changes nothing once old has been tried.
func (r row) losesTo(old row) bool {
	v, o := r.version(), old.version()
	return !old.deletes() && v.timed == o.timed && !r.target.wins(v, o)
}

// supersedes reports that r has the same effect with or without old before it. A
// row without an event time can clear the way for one that would otherwise lose.
func (r row) supersedes(old row) bool {
	v, o := r.version(), old.version()
	alike := v.timed == o.timed || !v.timed && v.stream == o.stream
	return alike && r.target.wins(v, o) && !r.keepsValueOf(old)
}

func (r row) keepsValueOf(old row) bool {
	return r.partial() && slices.ContainsFunc(r.target.fields, func(f field) bool {
		return r.values.Unchanged(r.i, f.source) && !old.values.Unchanged(old.i, f.source)
	})
}
