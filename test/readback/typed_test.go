package readback

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

type (
	list   = []any
	object = map[string]any
)

func at(year, nanos int) time.Time { return time.Date(year, 12, 31, 23, 59, 59, nanos, time.UTC) }

// typedColumns have four values each, which make two row groups. A third is all null.
var typedColumns = []struct {
	name, typ string
	values    list
}{
	{"flag", "bool", list{true, false, nil, true}},
	{"i32", "int32", list{math.MinInt32, math.MaxInt32, 0, nil}},
	{"i64", "int64", list{math.MinInt64, math.MaxInt64, 1<<53 + 1, nil}},
	{"f32", "float32", list{math.NaN(), -1.5, 0.0, math.Inf(1)}},
	{"f64", "float64", list{0.1, math.NaN(), math.Copysign(0, -1), math.Inf(1)}},
	{"small", "decimal(9,0)", list{"-999999999", "1", nil, "0"}},
	{"money", "decimal(18,2)", list{"9999999999999999.99", "-0.01", "0.00", nil}},
	{"wide", "decimal(38,3)", list{"-5.000", "7.000", "-" + strings.Repeat("9", 35) + ".999", "0.001"}},
	{"text", "string", list{"", "größer 漢字 \x00", "a", strings.Repeat("z", 300)}},
	{"blob", "bytes", list{[]byte{}, []byte{0xff, 0}, nil, []byte("x")}},
	{"day", "date", list{"0001-01-01", "9999-12-31", "1969-12-31", nil}},
	{"clock", "time", list{"00:00:00", "23:59:59.999999", "12:00:00.5", nil}},
	{"at_s", "timestamp(s)", list{at(1969, 0), at(2026, 0), nil, at(1500, 0)}},
	{"at_us", "timestamp", list{at(1969, 999999000), at(9998, 1000), nil, nil}},
	{"wall", "timestamp(ms,local)", list{at(1969, 1e6), at(2026, 0), nil, nil}},
	{"at_ns", "timestamp(ns,local)", list{at(1969, 1), at(2026, 123456789), nil, nil}},
	{"id", "uuid", list{"ffeeddcc-bbaa-9988-7766-554433221100", nil, nil, nil}},
	{"doc", "json", list{`{"a":[1]}`, "null", nil, nil}},
	{"grid", "list(list(int32))", list{list{list{1, nil}, list{}, nil, list{2}}, list{}, nil, list{list{3, 4}}}},
	{"items", "list(struct(name string, tags list(bool)))", list{list{object{"name": "a", "tags": list{true, false}}, nil, object{"name": nil, "tags": nil}}, nil, list{}, nil}},
	{"point", "struct(x int64, y string)", list{object{"x": 1, "y": nil}, nil, object{"x": nil, "y": "b"}, nil}},
	{"added", "int64", list{7, nil, 8, 7}},
}

// writeTyped leaves a merged file without the last column, and two files with it.
// What readers should find goes to dir.json.
func writeTyped(t *testing.T, dir string) {
	var want []object
	for i, columns := range []int{len(typedColumns) - 1, len(typedColumns)} {
		c := typedContract(t, columns)
		w := startWith(t, bin, fmt.Sprintf(`{"dir":%q,"mode":"append","row_group_rows":2}`, dir), c)
		want = append(want, w.deliverTyped(c, 12*i)...)
		want = append(want, w.deliverTyped(c, 12*i+6)...)
		if i == 0 {
			mergeSays(t, "merged 4 files with 12 rows into 2", dir)
		}
	}
	text, err := json.Marshal(want)
	must(t, errors.Join(err, os.WriteFile(dir+".json", text, 0o600)))
}

func typedContract(t *testing.T, columns int) sdk.Contract {
	c := sdk.Contract{Name: "all"}
	for _, column := range typedColumns[:columns] {
		typ, err := spec.ParseType(column.typ)
		must(t, err)
		c.Columns = append(c.Columns, sdk.Column{Name: column.name, Type: typ, Nullable: true})
	}
	return c
}

// deliverTyped commits five rows and a refused record.
func (w *writer) deliverTyped(c sdk.Contract, first int) (want []object) {
	w.seq++
	b := batch(w.t, w.seq, w.epochs[0], records[streams[0]][first:first+6])
	rows := make([]tabletest.Row, 5)
	for i := range rows {
		rows[i].At = i
		want = append(want, object{"_twg_position": b.Frame.Position(i), "_twg_topic": "orders", "added": nil})
		for _, column := range typedColumns[:len(c.Columns)] {
			v := append(column.values, nil)[i]
			rows[i].Values, want[i][column.name] = append(rows[i].Values, v), forJSON(column.name, v)
		}
	}
	b.Typed = &sdk.Typed{Tables: []sdk.TableRows{tabletest.Rows(c, rows...)}, Refused: []sdk.Refusal{{Row: 5, Contract: c.Name, Reason: sdk.RefusedByDecoder}}}
	must(w.t, w.session.Write(w.t.Context(), b))
	w.seal(1)
	return want
}

func forJSON(column string, v any) any {
	if f, ok := v.(float64); ok {
		return fmt.Sprint(f)
	}
	if t, ok := v.(time.Time); ok && column == "at_ns" {
		return t.UnixNano()
	}
	return v
}
