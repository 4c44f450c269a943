package orders

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/twg-io/twg/test/faults/verify"
)

// Row is what a sink keeps of a record: its columns, or why it was refused.
type Row struct {
	verify.Place
	ID, State, Note string
	Amount          int64
	Reason, Payload string
	// replaced marks a row that the table refuses and a later one replaces. If both are
	// in one transaction the table never sees it, and it is not among the refused.
	replaced bool
}

// Table says how a sink treats records.
type Table struct{ Upserts, RefusesNUL bool }

// Replay returns what the table and its refused records must be after records,
// which are in the order of their partitions.
func (t Table) Replay(records []verify.Record) map[verify.Place]Row {
	want, ofKey := map[verify.Place]Row{}, map[string][]verify.Place{}
	for _, r := range records {
		row, kept := t.outcome(r)
		if t.Upserts && row.Reason == "" {
			replace(want, ofKey[row.ID])
		}
		if kept {
			want[r.Place], ofKey[row.ID] = row, append(ofKey[row.ID], r.Place)
		}
	}
	return want
}

func replace(want map[verify.Place]Row, earlier []verify.Place) {
	for _, place := range earlier {
		switch row := want[place]; row.Reason {
		case "":
			delete(want, place)
		case "sink":
			row.replaced = true
			want[place] = row
		}
	}
}

func (t Table) outcome(r verify.Record) (row Row, kept bool) {
	refused := func(reason string) (Row, bool) {
		return Row{Place: r.Place, ID: string(r.Key), Reason: reason, Payload: string(r.Value)}, true
	}
	row = Row{Place: r.Place, ID: string(r.Key)}
	switch {
	case r.Value == nil:
		return row, false
	case !json.Valid(r.Value):
		return refused("decode")
	case json.Unmarshal(r.Value, &row) != nil:
		return refused("contract")
	case row.Amount < 0:
		return refused("dq")
	case t.RefusesNUL && strings.Contains(row.State, "\x00"):
		return refused("sink")
	}
	return row, row.State != "void"
}

// Compare adds to found how got differs from want. With whole false the run was cut
// short, and only rows that are there twice count.
func Compare(found *verify.Rows, got []Row, want map[verify.Place]Row, whole bool) {
	seen := map[verify.Place]bool{}
	for _, row := range got {
		switch w, wanted := want[row.Place]; {
		case seen[row.Place]:
			found.Duplicated.Add("%s has two outcomes", row.Place)
		case !wanted && whole:
			found.Extra.Add("%s, key %s, was replaced, deleted, filtered or aborted", row.Place, row.ID)
		case wanted && !slices.Equal(w.texts(), row.texts()):
			found.Wrong.Add("%s is %.40q, not %.40q", row.Place, row.texts(), w.texts())
		}
		seen[row.Place] = true
	}
	for place, w := range want {
		if whole && !seen[place] && !w.replaced {
			found.Lost.Add("%s, key %s, has no outcome", place, w.ID)
		}
	}
	found.Count += len(got)
}

func (r Row) texts() []string {
	return []string{r.ID, r.State, strconv.FormatInt(r.Amount, 10), r.Note, r.Reason, r.Payload}
}
