package readback

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/host/plugins"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// writer is a process of the Parquet plugin with an open session.
type writer struct {
	t        *testing.T
	process  *plugins.Process
	store    sdk.RecoveryStore
	session  sdk.Writer
	epochs   []sdk.Acquired
	receipts chan sdk.Receipt
	seq      uint64
	log      string // a file
}

func startWriter(t *testing.T, bin, dir, compression string) *writer {
	t.Helper()
	return startWith(t, bin, fmt.Sprintf(`{"dir":%q,"compression":%q,"row_group_rows":700,"max_file_age":"1h"}`, dir, compression))
}

func startWith(t *testing.T, bin, settings string, contracts ...sdk.Contract) *writer {
	t.Helper()
	w := &writer{t: t, receipts: make(chan sdk.Receipt, 16), log: filepath.Join(t.TempDir(), "log")}
	sink := w.launch(bin, sdk.NewSettings([]byte(settings)).WithContracts(contracts))
	w.store, _ = sink.(sdk.RecoveryStore)
	var err error
	w.epochs, err = sink.(sdk.OffsetStore).Acquire(t.Context(), "readback", streams)
	must(t, err)
	w.session, err = sink.Open(t.Context(), sdk.Session{ID: 1, Limits: sdk.DefaultLimits,
		Report: func(r sdk.Receipt) { w.receipts <- r }, Fail: func(error) { w.receipts <- sdk.Receipt{} }})
	must(t, err)
	return w
}

func (w *writer) launch(bin string, settings sdk.Settings) sdk.Sink {
	log, err := os.Create(w.log)
	must(w.t, err)
	p, caps, diags, err := plugins.LaunchConfigured(context.Background(), plugins.File{Name: "parquet", Path: filepath.Join(bin, "twg-plugin-parquet")},
		plugins.Options{Logger: slog.New(slog.NewTextHandler(log, nil))}, settings)
	if err != nil || diags.HasErrors() {
		w.t.Fatal(err, diags)
	}
	w.t.Cleanup(func() { p.Kill(); log.Close() })
	w.process = p
	return p.Sink(caps)
}

// deliver writes each stream's records [from, to), so many to a file.
func (w *writer) deliver(from, to, perFile int) {
	w.t.Helper()
	for ; from < to; from += perFile {
		for _, e := range w.epochs {
			w.send(e, records[e.Stream][from:min(from+perFile, to)])
		}
		w.seal(len(w.epochs))
	}
}

func (w *writer) seal(batches int) {
	w.t.Helper()
	must(w.t, w.session.(sdk.Flusher).Flush(w.t.Context(), w.seq))
	for range batches {
		if r := <-w.receipts; len(r.Outcomes) != 1 || r.Outcomes[0].Kind != sdk.Durable {
			w.t.Fatalf("receipt %+v\n%s", r, w.said())
		}
	}
}

func (w *writer) send(e sdk.Acquired, rs []frame.Record) {
	w.t.Helper()
	w.seq++
	must(w.t, w.session.Write(w.t.Context(), batch(w.t, w.seq, e, rs)))
}

// beginFile leaves an unfinished file, too large to be all in a buffer.
func (w *writer) beginFile() {
	rs := make([]frame.Record, 800)
	for i := range rs {
		rs[i] = frame.Record{Position: int64(1e6 + i), Value: make([]byte, 1000)}
	}
	w.send(w.epochs[0], rs)
}

// recordLane fills _twg as a host with a secondary does, the lock included.
func (w *writer) recordLane(from, next int64) error {
	ctx := w.t.Context()
	err := w.store.Record(ctx, "copy", []sdk.CoverageRecord{{Stream: streams[0], Held: []coverage.Interval{{From: from, Next: next}}}})
	if err == nil {
		_, err = w.store.ClaimWindow(ctx, sdk.WindowClaim{Lane: "copy", Holder: "readback"})
	}
	return err
}

func (w *writer) kill() {
	w.process.Kill()
	<-w.process.Done()
}

func (w *writer) said() string {
	text, err := os.ReadFile(w.log)
	must(w.t, err)
	return string(text)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
