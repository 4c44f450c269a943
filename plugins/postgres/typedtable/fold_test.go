package typedtable

import (
	"fmt"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

// change is a record for the one key. Its values are its position, and a time of 0 is null.
type change struct {
	position, partition, timestamp, time int
	deletes, partial                     bool
}

func changesAt(position int) (out []change) {
	for n := range 36 {
		out = append(out, change{position, n % 2, 1 + n/2%2, n / 4 % 3, n/12 == 1, n/12 == 2})
	}
	return out
}

// stored is the key's row, and zero if there is none.
type stored struct {
	from change
	note int
	own  bool // somebody has filled a column that twg does not write
}

// shape is a kind of table. Its methods follow the manual, not the SQL.
type shape struct{ tracked, timeNotNull, ownColumn bool }

func (s shape) replaces(c, old change) bool {
	switch {
	case old == change{}:
		return true
	case c.time != 0 && old.time != 0 && c.time != old.time:
		return c.time > old.time
	}
	return !s.tracked || c.partition == old.partition || c.timestamp >= old.timestamp
}

func (s shape) accepts(c change) bool { return c.deletes || c.time != 0 || !s.timeNotNull }

func (s shape) replay(row stored, history []change) stored {
	for _, c := range history {
		switch {
		case !s.accepts(c) || !s.replaces(c, row.from):
		case c.deletes:
			row = stored{}
		case c.partial:
			row.from = c
		default:
			row.from, row.note = c, c.position
		}
	}
	return row
}

func (s shape) rowsBefore() []stored {
	rows := []stored{{}}
	for _, c := range changesAt(1) {
		if !c.deletes && !c.partial && s.accepts(c) {
			rows = append(rows, stored{c, 1, s.ownColumn})
		}
	}
	return rows
}

func (s shape) target(t *testing.T) *target {
	integer, rel := sdk.Type{Kind: sdk.TypeInt64}, &relation{}
	c := &sdk.Contract{Name: "c", PrimaryKey: []string{"id"}, EventTime: "time"}
	for _, name := range []string{"id", "time", "note"} {
		c.Columns = append(c.Columns, sdk.Column{Name: name, Type: integer, Nullable: name != "time" || !s.timeNotNull})
		rel.columns = append(rel.columns, column{name: name, notNull: name == "time" && s.timeNotNull,
			typ: copyvalue.Type{OID: pgtype.Int8OID, Name: "bigint", Category: "N", Modifier: -1}})
	}
	if s.ownColumn {
		rel.columns = append(rel.columns, column{name: "approved"})
	}
	tg := &target{contract: c, upsert: true}
	if err := tg.bind(rel); err != nil {
		t.Fatal(err)
	}
	tg.tracked = s.tracked
	return tg
}

func (c change) row(t *testing.T, tg *target) row {
	values := tabletest.Row{Values: []any{1, nil}, Delete: c.deletes}
	if c.time != 0 {
		values.Values[1] = c.time
	}
	if c.partial {
		values.Unchanged = []int{2}
	}
	stream := sdk.Stream{Partition: int32(c.partition)}
	b := tabletest.Batch(*tg.contract, stream, 0, values)
	tables, err := table.Open([]sdk.Contract{*tg.contract}, b)
	if err != nil {
		t.Fatal(err)
	}
	b.Frame = c.frame(t, stream)
	return row{&segment{piece: &Piece{Batch: b, Stream: stream}, target: tg, values: tables[0]}, 0}
}

func (c change) frame(t *testing.T, stream sdk.Stream) frame.View {
	var b frame.Builder
	b.Append(b.Stream(stream), &frame.Record{Position: int64(c.position), TimestampMS: int64(c.timestamp)})
	encoded, err := b.Encode(nil)
	if err != nil {
		t.Fatal(err)
	}
	view, err := frame.Open(encoded)
	if err != nil {
		t.Fatal(err)
	}
	return view
}

// folding returns what fold leaves of a history.
func folding(t *testing.T, tg *target) func(...change) []change {
	rows := map[change]row{}
	return func(history ...change) (left []change) {
		var in []row
		for _, c := range history {
			if rows[c].segment == nil {
				rows[c] = c.row(t, tg)
			}
			in = append(in, rows[c])
		}
		first, rest, err := tg.fold(in)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range slices.Concat(first, rest) {
			left = append(left, history[slices.Index(in, r)])
		}
		return left
	}
}

// check also has the table refuse a row that was left out: nothing else would notice that.
func (s shape) check(t *testing.T, before []stored, history, left []change) {
	histories := [][]change{history}
	for i, c := range history {
		if !slices.Contains(left, c) {
			histories = append(histories, slices.Concat(history[:i], history[i+1:]))
		}
	}
	for _, row := range before {
		for _, h := range histories {
			if got, want := s.replay(row, left), s.replay(row, h); got != want {
				t.Fatalf("on %+v\n%+v is folded to\n%+v\n got %+v\nwant %+v", row, history, left, got, want)
			}
		}
	}
}

func TestFoldChangesNoResult(t *testing.T) {
	for _, s := range []shape{{}, {tracked: true}, {tracked: true, timeNotNull: true}, {tracked: true, ownColumn: true}} {
		t.Run(fmt.Sprintf("%+v", s), func(t *testing.T) {
			fold, before := folding(t, s.target(t)), s.rowsBefore()
			for _, a := range changesAt(2) {
				for _, b := range changesAt(3) {
					for _, c := range changesAt(4) {
						// A refusal has the transaction repeated row by row.
						if left := fold(a, b, c); !slices.ContainsFunc(left, func(c change) bool { return !s.accepts(c) }) {
							s.check(t, before, []change{a, b, c}, left)
						}
					}
				}
			}
		})
	}
}

func TestFoldLeavesOneRowOfUsualChanges(t *testing.T) {
	first := change{position: 2, timestamp: 1}
	for name, c := range map[string]struct {
		shape
		old, last change
	}{
		"an update":          {shape{tracked: true}, first, change{position: 3, timestamp: 1}},
		"a delete":           {shape{tracked: true, ownColumn: true}, first, change{position: 3, timestamp: 2, deletes: true}},
		"an insert again":    {shape{tracked: true}, change{position: 2, timestamp: 1, deletes: true}, change{position: 3, timestamp: 2}},
		"a later event":      {shape{tracked: true}, change{position: 2, timestamp: 1, time: 1}, change{position: 3, timestamp: 1, time: 2}},
		"one from elsewhere": {shape{tracked: true, timeNotNull: true}, change{position: 2, timestamp: 2, time: 1}, change{position: 3, partition: 1, timestamp: 1, time: 2}},
		"the last arrival":   {shape{}, change{position: 2, timestamp: 2}, change{position: 3, partition: 1, timestamp: 1}},
	} {
		if got := folding(t, c.target(t))(c.old, c.last); !slices.Equal(got, []change{c.last}) {
			t.Errorf("%s: %+v are left", name, got)
		}
	}
}
