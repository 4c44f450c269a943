package sink

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

const appending = `,"mode":"append"`

// put writes one row of a contract.
func (a *actor) put(c sdk.Contract, s sdk.Stream, position int64, values ...any) error {
	b := full(a.t, s, sdk.Epoch{}, position, position+1)
	b.Typed = &sdk.Typed{Tables: []sdk.TableRows{tabletest.Rows(c, tabletest.Row{Values: values})}}
	return a.send(b)
}

func withColumns(columns ...sdk.Column) sdk.Contract {
	return sdk.Contract{Name: "a", Columns: columns}
}

func TestTablesAreFixedUnlessNamedByTopic(t *testing.T) {
	for table, want := range map[string]bool{"": true, "t": true, "{contract}": true, "{contract}.{topic}": false} {
		if got := (Settings{Mode: "append", Table: table}).capabilities().FixedTables; got != want {
			t.Errorf("table %q: fixed_tables is %t", table, got)
		}
	}
	if (Settings{Mode: "append", Table: "{contract}", contracts: []sdk.Contract{contractA, contractB}}).capabilities().FixedTables {
		t.Error("fixed_tables, although topics choose between two contracts")
	}
}

func TestColumnsAreAddedAndNeverChanged(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	wider, narrower := withColumns(column("s", sdk.TypeString), column("n", sdk.TypeInt64)), withColumns(column("s", sdk.TypeString))
	first := w.startWith(appending, contractA)
	w.must(cmp.Or(first.put(contractA, streamA, 0, 1), w.startWith(appending, wider).put(wider, streamA, 1, "x", 2),
		w.startWith(appending, narrower).put(narrower, streamA, 2, "y"), first.merge()))
	w.hasFiles("", "1 2-5")
	type row struct {
		N *int64  `parquet:"n"`
		S *string `parquet:"s"`
	}
	if have := string(got(json.Marshal(readAll[row](w, "")))); have != `[{"N":1,"S":null},{"N":2,"S":"x"},{"N":null,"S":"y"}]` {
		t.Error(have)
	}
	for want, contracts := range map[string][]sdk.Contract{
		`"n" is int64 there and string in the contract`: {withColumns(column("n", sdk.TypeString))},
		`cannot tell column "N"`:                        {withColumns(column("N", sdk.TypeInt64))},
		"the directory is one table":                    {contractA, contractB},
	} {
		a := w.startWith(appending, contracts...)
		_, err := a.Acquire(t.Context(), "misfit", []sdk.Stream{streamA})
		w.fails(err, want)
		w.fails(a.put(contracts[0], streamA, 3), want)
	}
	w.must(first.put(contractA, streamA, 3, 4))
}

func TestRawAndTypedAreNeverMixed(t *testing.T) {
	bothKinds(t, func(t *testing.T, w world) {
		other := world{t, w.mem, !w.typed}
		w.must(w.start().fill(0, 3, 6).merge())
		before := append(w.names(""), w.names("_log")...)
		err := other.start().write(6, 9)
		w.fails(err, "cannot share a directory")
		if sdk.KindOf(err) != sdk.KindFatal || !slices.Equal(before, append(w.names(""), w.names("_log")...)) {
			t.Errorf("%s, files %v", sdk.KindOf(err), w.names(""))
		}
		w.mem = disk.NewMem()
		other.mem = w.mem
		slower := w.start()
		slower.at(0, func(op string) bool { return op == "link" }, func() { err = other.start().write(0, 3) })
		w.fails(slower.write(0, 3), "cannot share a directory")
		w.must(cmp.Or(err, other.holds(0, 3)))
	})
}

func TestATableWithoutItsLogIsRefused(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	w.start().fill(1, 3)
	for _, name := range w.names("_log") {
		w.mem.Delete("_log/" + name)
	}
	w.fails(w.start().write(1, 3), "does not come from the log")
}

func TestOldCommitsOfATypedLogGo(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	sleeper, a := w.start().fill(0, 4), w.start()
	w.must(a.retry(0))
	a.Sink.dir.Log.Links().Every = 2
	a.fill(4, 5, 6, 7, 8, 9)
	w.hasFiles("_log", "8 9 10 11 12")
	w.must(cmp.Or(sleeper.retry(0, 3), w.start().merge(), w.holds(0, 9)))
	w.hasFiles("_refused", "3-13")
}

func TestEachTopicHasAFolder(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	a := w.startWith(appending+`,"table":"{topic}"`, contractA)
	for topic, folder := range map[string]string{"orders": "orders", "../up": "~2E.~2Fup", "_log": "~5Flog", "": "~", "a=b": "a~3Db", "2.parquet": "2~2Eparquet"} {
		w.must(a.put(contractA, sdk.Stream{Topic: topic}, 0, 1))
		if names := w.names(folder); len(names) != 2 {
			t.Errorf("topic %q: %s has %v", topic, folder, names)
		}
	}
}

func TestRefusedRecordsAreKeptWhole(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	a := w.start().fill(4, 10)
	record := frame.Record{Position: 3, TimestampMS: -5, TimestampKind: 1, Key: []byte{}, Value: []byte{0xff, 0}, Headers: []frame.Header{{Name: "twg.refusal"}}}
	b := w.convert(batchOf(t, streamA, sdk.Epoch{}, 0, 4, record), third)
	w.must(a.send(b))
	b.Typed = &sdk.Typed{Retry: true, Refused: []sdk.Refusal{{Contract: "b", Reason: sdk.RefusedByDecoder, Detail: "again"}}}
	filtered := full(t, streamA, sdk.Epoch{}, 6, 7)
	filtered.Typed = &sdk.Typed{Retry: true}
	w.must(cmp.Or(a.send(b), a.send(filtered), a.merge()))
	w.must(a.ListRefused(t.Context(), sdk.RefusedQuery{ID: b.ID(0)}, func(r *sdk.RefusedRecord) error {
		want := sdk.RefusedRecord{ID: b.ID(0), Stream: streamA, Record: record, RefusedAt: r.RefusedAt, Contract: "b", Version: "v1", Reason: sdk.RefusedByDecoder, Detail: "again"}
		if !reflect.DeepEqual(*r, want) {
			t.Errorf("%+v, want %+v", *r, want)
		}
		return nil
	}))
	for q, want := range map[sdk.RefusedQuery][]int64{
		{}: {3, 9}, {ID: b.ID(0)}: {3}, {Contract: "b"}: {3}, {Rule: "n"}: {9}, {Reason: sdk.RefusedByCheck}: {9},
		{Topic: "other"}: nil, {Since: time.Now().Add(-time.Hour)}: {3, 9}, {Since: time.Now().Add(time.Hour)}: nil,
	} {
		w.must(samePositions(fmt.Sprintf("%+v", q), got(a.refused(q)), want))
	}
}

func TestTypedSettings(t *testing.T) {
	for settings, want := range map[string]string{
		appending: "", appending + `,"table":"t_{contract}"`: "",
		`,"mode":"upsert"`: "postgres", `,"table":"t"`: "Table without mode",
		appending + `,"table":"../{contract}"`: "Use letters", appending + `,"table":"{topic}"`: "would share",
	} {
		caps, diags := New().Configure(sdk.NewSettings([]byte(`{"dir":"x"` + settings + "}")).WithContracts([]sdk.Contract{contractA, contractB}))
		if !strings.Contains(fmt.Sprintf("%+v", diags), want) || (want == "") != (caps.Typed() && caps.KeepsRefused && !caps.Replayable) {
			t.Errorf("%s: %v, %+v", settings, diags, caps)
		}
	}
}

func TestNamesThatDifferOnlyInCaseAreRefusedBeforeTheStart(t *testing.T) {
	pair := []sdk.Column{column("n", sdk.TypeInt64), column("N", sdk.TypeInt64)}
	nested := sdk.Column{Name: "l", Type: sdk.Type{Kind: sdk.TypeList, Elem: &sdk.Type{Kind: sdk.TypeStruct, Fields: pair}}}
	for want, c := range map[string]sdk.Contract{`"n" from "N"`: withColumns(pair...), `"l.n" from "l.N"`: withColumns(nested)} {
		_, diags := New().Configure(sdk.NewSettings([]byte(`{"dir":"x"` + appending + "}")).WithContracts([]sdk.Contract{c}))
		if !diags.HasErrors() || !strings.Contains(diags[0].Detail, want) {
			t.Errorf("got %v, want an error with %s", diags, want)
		}
	}
}
