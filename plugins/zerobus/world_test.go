package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/sink"
	"github.com/twg-io/twg/plugins/zerobus/zerobustest"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	orders   = "main.shop.orders"
	refused  = "main.shop.refused"
	patience = 2 * time.Minute
)

type settings = map[string]any

// world is a fake server and the host of one sink in this process. All its addresses
// are the fake's, on loopback, for which no proxy of the environment is used.
type world struct {
	*zerobustest.Server
	t         testing.TB
	contracts []sdk.Contract
	writer    sdk.Writer
	seq       uint64
	outcomes  chan sdk.Outcome
	failed    chan error
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func ordersTable(columns string) delta.Table {
	return must(zerobustest.ParseSQL("CREATE TABLE " + orders + " (" + columns + ")"))[0]
}

const plainColumns = "id BIGINT NOT NULL, name STRING"

// newWorld has a table that refuses the name "forbidden".
func newWorld(t testing.TB, columns string, opt zerobustest.Options) *world {
	opt.Dir, opt.Tables = t.TempDir(), append(opt.Tables, ordersTable(columns), encode.Refused().Table(refused))
	opt.Forbid = func(_ string, r zerobustest.Row) bool { return r["name"] == "forbidden" }
	w := &world{Server: must(zerobustest.Start(opt)), t: t, outcomes: make(chan sdk.Outcome, 1000), failed: make(chan error, 2)}
	t.Cleanup(w.Close)
	return w
}

func plainWorld(t testing.TB) *world { return newWorld(t, plainColumns, zerobustest.Options{}) }

func (w *world) settings(more settings) string {
	all := settings{"endpoint": w.Endpoint, "workspace_url": w.WorkspaceURL, "client_id": zerobustest.ClientID, "client_secret": zerobustest.ClientSecret, "table": orders}
	maps.Copy(all, more)
	return string(must(json.Marshal(all)))
}

func (w *world) tryOpen(more settings) (err error) {
	s := sink.New()
	if _, diags := s.Configure(sdk.NewSettings([]byte(w.settings(more))).WithContracts(w.contracts)); diags.HasErrors() {
		w.t.Fatal(diags)
	}
	report := func(r sdk.Receipt) {
		for _, o := range r.Outcomes {
			w.outcomes <- o
		}
	}
	w.writer, err = s.Open(w.t.Context(), sdk.Session{ID: 1, Role: sdk.RoleGating, Report: report, Fail: func(err error) { w.failed <- err }})
	if writer := w.writer; err == nil {
		w.t.Cleanup(func() { writer.Close(w.t.Context()) }) // that context has ended by then
	}
	return err
}

func (w *world) check(err error) {
	if w.t.Helper(); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) open(more settings) { w.t.Helper(); w.check(w.tryOpen(more)) }

// batch has the same values in each of some partitions.
func batch(partitions int32, from int64, values ...string) *sdk.Batch {
	var records frame.Builder
	b := &sdk.Batch{IDs: make([]byte, 16*len(values)*int(partitions))}
	for p := range partitions {
		s := sdk.Stream{Topic: "orders", Partition: p}
		b.Spans = append(b.Spans, sdk.Span{Stream: s, Run: 1, From: from, Next: from + int64(len(values))})
		for i, v := range values {
			records.Append(records.Stream(s), &frame.Record{Position: from + int64(i), Value: []byte(v)})
		}
	}
	b.Frame = must(frame.Open(must(records.Encode(nil))))
	return b
}

func order(id int, name string) string { return fmt.Sprintf(`{"id":%d,"name":%q}`, id, name) }

// write leaves a failure to outcome and failure.
func (w *world) write(b *sdk.Batch) {
	w.seq++
	b.Seq = w.seq
	if err := w.writer.Write(w.t.Context(), b); err != nil {
		w.t.Log(err)
	}
}

func (w *world) next() (o sdk.Outcome, err error) {
	select {
	case o = <-w.outcomes:
	case err = <-w.failed:
	case <-time.After(patience):
		w.t.Fatal("the sink neither answers nor fails")
	}
	return o, err
}

func (w *world) outcome(want sdk.OutcomeKind) sdk.Outcome {
	w.t.Helper()
	o, err := w.next()
	if o.Kind != want {
		w.t.Fatalf("got %+v and the error %v, want %s", o, err, want)
	}
	return o
}

func (w *world) failure() error {
	o, err := w.next()
	if w.t.Helper(); err == nil || len(w.outcomes) > 0 {
		w.t.Fatalf("got an outcome, want only a failure: %+v", o)
	}
	return err
}

func (w *world) wantError(err error, kind sdk.Kind, parts ...string) {
	w.t.Helper()
	text := fmt.Sprint(err)
	if sdk.KindOf(err) != kind || slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(text, p) }) {
		w.t.Errorf("got the %s error %v, want a %s one with %q", sdk.KindOf(err), err, kind, parts)
	}
	if strings.Contains(text, zerobustest.ClientSecret) || strings.Contains(text, "fake-token") {
		w.t.Errorf("a secret is in %v", err)
	}
}

func (w *world) column(name, column string) (values []string) {
	for _, r := range must(w.Rows(name)) {
		values = append(values, fmt.Sprint(r[column]))
	}
	return values
}

func (w *world) wantColumn(name, column, want string) {
	w.t.Helper()
	if got := strings.Join(w.column(name, column), " "); got != want {
		w.t.Errorf("%s.%s has %q, want %q", name, column, got, want)
	}
}

// together runs cases that mostly wait all at once, and then looks for goroutines
// that are left. Its test must not be parallel.
func together[C any](t *testing.T, cases map[string]C, run func(*testing.T, C)) {
	var wg sync.WaitGroup
	for name, c := range cases {
		wg.Go(func() { t.Run(name, func(t *testing.T) { run(t, c) }) })
	}
	wg.Wait()
	ours, buf := regexp.MustCompile(`zerobus/\w+\.\(|sinkkit\.|golang\.org/grpc|net/http\.`), make([]byte, 1<<20)
	for deadline := time.Now().Add(patience); ours.Match(buf[:runtime.Stack(buf, true)]); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("goroutines are left:\n%s", buf[:runtime.Stack(buf, true)])
		}
	}
}
