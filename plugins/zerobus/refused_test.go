package main

import (
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/zerobus/ingest"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/sdk"
)

func TestRefusedRecords(t *testing.T) {
	together(t, map[string]func(*testing.T){
		"found by searching": foundBySearching, "kept before the answer": keptBeforeTheAnswer, "told by the schema": toldByTheSchema,
		"at the limit": atTheLimit, "typed": typedRefusals, "altered table": alteredTable,
	}, func(t *testing.T, run func(*testing.T)) { run(t) })
}

func foundBySearching(t *testing.T) {
	w := plainWorld(t)
	w.open(noRetry)
	var values []string
	for id := range 12 {
		values = append(values, order(id, "a"))
	}
	values[3], values[9] = order(3, "forbidden"), order(9, "forbidden")
	w.write(batch(1, 0, values...))
	w.write(batch(1, 12, order(12, "a")))
	if r := w.outcome(sdk.Rejected).Rejected; len(r) != 2 || r[0].Position != 3 || r[1].Position != 9 || !strings.Contains(r[0].Reason, "refused_table") {
		t.Errorf("rejected %+v", r)
	}
	w.outcome(sdk.Durable)
	w.wantColumn(orders, "id", "0 1 2 4 5 6 7 8 10 11 12")
}

func keptBeforeTheAnswer(t *testing.T) {
	w := plainWorld(t)
	w.Script(refused, accepted(zerobustest.Lose(1))...)
	w.open(settings{"refused_table": refused, "retries": 0})
	w.write(batch(1, 5, order(5, "forbidden")))
	w.wantError(w.failure(), sdk.KindRetryable, refused)

	w.open(settings{"refused_table": refused})
	w.write(batch(1, 5, order(5, "forbidden")))
	w.check(w.writer.Close(t.Context()))
	w.outcome(sdk.Durable)
	w.wantColumn(refused, "value", base64.StdEncoding.EncodeToString([]byte(order(5, "forbidden"))))
}

func toldByTheSchema(t *testing.T) {
	w := newWorld(t, "id TINYINT NOT NULL, l ARRAY<STRUCT<b: BOOLEAN NOT NULL>>, m MAP<STRING, DOUBLE>, s STRING, b BINARY, v VARIANT, d DECIMAL(4,2)", zerobustest.Options{})
	bad := []string{``, `[]`, `{`, `{"id":1} x`, `{}`, `{"id":null}`, `{"id":"1"}`, `{"id":128}`, `{"id":1.5}`, `{"id":1,"id":2}`, `{"id":1]`,
		`{"id":1,"l":[{}]}`, `{"id":1,"l":[{"b":0}]}`, `{"id":1,"l":{}}`, `{"id":1,"m":{"k":"v"}}`, `{"id":1,"s":1}`, "{\"id\":1,\"s\":\"\xff\"}",
		`{"id":1,"b":"no base64!"}`, `{"id":1,"v":"text"}`, `{"id":1,"d":"n/a"}`, `{"id":1,"d":""}`, `{"id":1,"d":"-100.1"}`}
	w.open(nil)
	w.write(batch(1, 0, append(bad, ` {"id":-128,"l":[{"b":true},null],"m":{"k":1e3},"s":null,"b":"\/w==","v":"{\"a\":1}","d":"-099.99"} `)...))
	if o := w.outcome(sdk.Rejected); len(o.Rejected) != len(bad) || w.Counts().Streams != 1 {
		t.Errorf("with %d connections it rejected %+v", w.Counts().Streams, o.Rejected)
	}
	w.wantColumn(orders, "id", "-128")
}

func atTheLimit(t *testing.T) {
	w := newWorld(t, plainColumns, zerobustest.Options{Unchecked: true})
	w.open(settings{"max_message_bytes": "10MiB"})
	sized := func(id, n int) string { return order(id, "") + strings.Repeat(" ", n-len(order(id, ""))) }
	w.write(batch(1, 0, sized(0, 100<<10), sized(1, ingest.MaxRecordBytes), sized(2, ingest.MaxRecordBytes+1)))
	if o := w.outcome(sdk.Rejected); !regexp.MustCompile(`position 2: .* has 10420225 bytes`).MatchString(o.Reason) || w.Counts().Streams != 1 {
		t.Errorf("with %d connections: %s", w.Counts().Streams, o.Reason)
	}
	w.wantColumn(orders, "id", "0 1")
}

func typedRefusals(t *testing.T) {
	w := newWorld(t, "id SMALLINT NOT NULL, name STRING", zerobustest.Options{})
	w.setContract("id int64", "name string")
	w.open(settings{"refused_table": refused})
	b := w.typedBatch([]any{0, "a"}, []any{40000, "a"}, []any{nil, "a"}, []any{3, "forbidden"}, nil, nil)
	b.Typed.Refused = []sdk.Refusal{{Row: 4, Contract: "orders", Reason: sdk.RefusedByCheck, Rule: "positive", Detail: "it is not"}}
	w.write(b)
	if o := w.outcome(sdk.Durable); !slices.Equal(o.Kept, []int64{1, 2, 3}) {
		t.Errorf("kept %v", o.Kept)
	}
	w.wantColumn(orders, "id", "0")
	for column, want := range map[string]string{"position": "1 2 4 3", "reason": "sink sink dq sink", "rule": "id id positive ", "contract_version": "v v v v"} {
		w.wantColumn(refused, column, want)
	}
}

func alteredTable(t *testing.T) {
	w := plainWorld(t)
	w.setContract("id int64", "name string")
	w.open(settings{"refused_table": refused})
	w.check(w.SetTable(ordersTable("id DATE, due DATE NOT NULL")))
	w.write(w.typedBatch([]any{1, "a"}))
	w.wantError(w.failure(), sdk.KindRetryable, "columns have changed")
	w.wantColumn(refused, "position", "")
	w.wantError(w.tryOpen(nil), sdk.KindFatal, "id is DATE in the table, and int64 needs BIGINT", "name STRING is missing", "due is NOT NULL")
}
