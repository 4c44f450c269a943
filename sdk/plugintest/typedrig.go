package plugintest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// typedRig is the host of one case's typed sink.
type typedRig struct {
	*sinkRig
	table  TypedTarget
	encode func([]tableRow) sdk.TableRows
}

func newTypedRig[R ~tableRow](t testing.TB, cfg TypedSinkConfig, encode func(sdk.Contract, ...R) sdk.TableRows) *typedRig {
	r := &typedRig{table: cfg.Target(t)}
	r.sinkRig = &sinkRig{bench: newBench(t, cfg.Binary), role: sdk.RoleGating, target: Target{Settings: r.table.Settings}, epochs: map[sdk.Stream]sdk.Epoch{}}
	r.contracts = []sdk.Contract{ordersContract}
	r.encode = func(rows []tableRow) sdk.TableRows {
		converted := make([]R, len(rows))
		for i, row := range rows {
			converted[i] = R(row)
		}
		return encode(ordersContract, converted...)
	}
	return r
}

func (r *typedRig) run(f func(*typedRig)) error {
	defer r.end()
	return attempt(func() { f(r) })
}

// whole makes a batch of streamA with one record for each word: "1=a" is a row, "1="
// deletes it, "refused" is refused and "filtered" is filtered.
func (r *typedRig) whole(from int64, words string) *sdk.Batch {
	next := from + int64(len(strings.Fields(words)))
	b := batchOf(part{streamA, r.epochIfGating(), from, next, plain(from, next)})
	b.Typed = r.convert(strings.Fields(words))
	b.Typed.Whole = true
	return b
}

func (r *typedRig) epochIfGating() sdk.Epoch {
	if r.role != sdk.RoleGating {
		return sdk.Epoch{}
	}
	return r.epoch(streamA)
}

func (r *typedRig) convert(words []string) *sdk.Typed {
	typed, rows := &sdk.Typed{}, []tableRow(nil)
	for i, word := range words {
		switch id, name, isRow := strings.Cut(word, "="); {
		case word == "refused":
			typed.Refused = append(typed.Refused, sdk.Refusal{Row: i, Contract: ordersContract.Name, Reason: sdk.RefusedByCheck, Rule: "name", Detail: "it is 'odd'"})
		case isRow && name == "":
			rows = append(rows, tableRow{At: i, Values: []any{int64(id[0] - '0')}, Delete: true})
		case isRow:
			rows = append(rows, tableRow{At: i, Values: []any{int64(id[0] - '0'), name}})
		}
	}
	if rows != nil {
		typed.Tables = []sdk.TableRows{r.encode(rows)}
	}
	return typed
}

// skeleton is whole, with the payloads of refused records only.
func (r *typedRig) skeleton(from int64, words string) *sdk.Batch {
	b := r.whole(from, words)
	records := plain(from, b.Spans[0].Next)
	for i, word := range strings.Fields(words) {
		if word != "refused" {
			records[i] = frame.Record{Position: records[i].Position, TimestampMS: records[i].TimestampMS}
		}
	}
	b.Frame, b.Typed.Whole = batchOf(part{stream: streamA, recs: records}).Frame, false
	return b
}

// bare is a batch without a frame.
func (r *typedRig) bare(from, next int64) *sdk.Batch {
	return &sdk.Batch{Typed: &sdk.Typed{}, Rows: []sdk.RowRange{}, Spans: []sdk.Span{{Stream: streamA, From: from, Next: next, Run: 1, Epoch: r.epochIfGating()}}}
}

// retry sends records again from another process, as twg refused retry does.
func (r *typedRig) retry(from int64, words string) {
	r.role = sdk.RoleUnstated
	r.start()
	b, s := r.whole(from, words), r.open()
	b.Typed.Retry = true
	s.deliver(b)
	s.close()
	r.role = sdk.RoleGating
}

func (r *typedRig) wantRows(want string) {
	rows, err := r.table.ReadBack()
	must(err, "read the table back")
	if slices.Sort(rows); strings.Join(rows, " ") != want {
		failf("the table has %v, want [%s]", rows, want)
	}
}

// wantRefused compares with words of the form "position:reason".
func (r *typedRig) wantRefused(q sdk.RefusedQuery, want string) {
	ctx, cancel := soon()
	defer cancel()
	var got []string
	must(r.sink.(sdk.RefusedLister).ListRefused(ctx, q, func(x *sdk.RefusedRecord) error {
		got = append(got, fmt.Sprintf("%d:%s", x.Record.Position, x.Reason))
		return asSent(x)
	}), "list refused records")
	if strings.Join(got, " ") != want {
		failf("the refused records for %+v are %v, want [%s]", q, got, want)
	}
}

func asSent(x *sdk.RefusedRecord) error {
	sent := plain(x.Record.Position, x.Record.Position+1)
	if d := differ(x.Record, sent[0]); d != "" {
		return fmt.Errorf("position %d: %s", x.Record.Position, d)
	}
	if x.Stream != streamA || x.ID != batchOf(part{stream: streamA, recs: sent}).ID(0) || x.Version != ordersContract.Version || x.Detail == "" {
		return fmt.Errorf("stream, id, version or detail are not kept: %+v", x)
	}
	return nil
}
