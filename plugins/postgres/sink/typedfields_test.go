//go:build services

package sink

import (
	"fmt"
	"slices"
	"testing"
)

// putOther has a value for the column that startWithOther adds.
func putOther(id int, other any, unchanged ...string) event {
	e := put(id, nil, nil, other)
	e.rows[0].UnchangedFields = unchanged
	return e
}

func (r *typedRig) startWithOther(typ string) *typedHost {
	r.query("create table $T (id bigint primary key, other " + typ + ")")
	r.contracts[0].Columns = append(r.contracts[0].Columns, nullable("other", "json"))
	return r.start()
}

func TestTypedUpsertKeepsUnchangedFields(t *testing.T) {
	const full, partial = `{"a":"big","b":[1.50],"n":1}`, `{"a":"??","n":2}`
	histories := []struct {
		events []event
		want   string
	}{
		{[]event{putOther(0, full), putOther(0, partial, "a")}, `{"a": "big", "n": 2}`},
		{[]event{putOther(1, full), putOther(1, nil, "a", "b")}, `{"a": "big", "b": [1.50]}`},
		{[]event{putOther(2, full), putOther(2, nil, "elsewhere")}, ``},
		{[]event{putOther(3, partial, "a")}, `{"a": "??", "n": 2}`},
		{[]event{putOther(4, full), del(4), putOther(4, partial, "a")}, `{"a": "??", "n": 2}`},
		{[]event{putOther(5, full), putOther(5, `{"a":"new"}`, "b"), putOther(5, partial, "a")}, `{"a": "new", "n": 2}`},
		{[]event{putOther(6, full), putOther(6, partial, "a"), putOther(6, nil).keeping(3)}, `{"a": "big", "n": 2}`},
		{[]event{putOther(7, `["a"]`), putOther(7, partial, "a")}, `{"a": "??", "n": 2}`},
		{[]event{putOther(8, full), putOther(8, nil, "a").keeping(3)}, `{"a": "big"}`},
	}
	root := newTypedRig(t, "upsert")
	for _, typ := range []string{"jsonb", "json", "text", "varchar(99)"} {
		for way, batches := range waysToBatch {
			root.sub(typ+" "+way, func(r *typedRig) {
				h, next := r.startWithOther(typ), 0
				for id, history := range histories {
					for _, events := range batches(history.events) {
						h.write(int64(next), events...)
						next += len(events)
					}
					r.want(fmt.Sprint("select other::jsonb from $T where id = ", id), history.want)
				}
				r.want(kept, "")
			})
		}
	}
}

var waysToBatch = map[string]func([]event) [][]event{
	"together":   func(events []event) [][]event { return [][]event{events} },
	"one by one": func(events []event) [][]event { return slices.Collect(slices.Chunk(events, 1)) },
	"staged": func(events []event) (batches [][]event) {
		for _, e := range events {
			batches = append(batches, append(puts(100, 170), e))
		}
		return batches
	},
}

func TestTypedUpsertOfUnchangedFieldsMayBeSuppressed(t *testing.T) {
	r := newTypedRig(t, "upsert")
	h := r.startWithOther("jsonb")
	r.query("create trigger t before update on $T for each row execute function suppress_redundant_updates_trigger()")
	h.write(0, putOther(1, `{"a":"big","n":1}`))
	h.write(1, putOther(1, `{"a":"??","n":1}`, "a"))
	r.want(kept, "")
	r.want("select other from $T", `{"a": "big", "n": 1}`)
}
