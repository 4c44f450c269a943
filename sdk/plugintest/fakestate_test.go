package plugintest

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/ledger"
)

// fakeState is all that the fake sink's target holds: one file, replaced by
// each transaction.
type fakeState struct {
	Streams []*fakeStream
	Ledger  ledger.Change // a snapshot
}

type fakeStream struct {
	Stream sdk.Stream
	Rows   []frame.Record
}

func (s *fakeState) of(stream sdk.Stream) *fakeStream {
	for _, x := range s.Streams {
		if x.Stream == stream {
			return x
		}
	}
	x := &fakeStream{Stream: stream}
	s.Streams = append(s.Streams, x)
	return x
}

func (s *fakeState) load() *ledger.State {
	state := &ledger.State{}
	state.Apply(s.Ledger)
	return state
}

func (s *fakeState) update(f func(*ledger.Tx) error) error {
	state := s.load()
	tx := state.Begin(ledger.Env{Now: time.Now, Random: rand.Read})
	if err := f(tx); err != nil {
		return err
	}
	state.Apply(tx.Change())
	s.Ledger = state.Snapshot()
	return nil
}

func readState(path string) (*fakeState, error) {
	out := &fakeState{}
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(filepath.Dir(path))
		return out, err
	}
	if err != nil {
		return nil, err
	}
	return out, json.Unmarshal(b, out)
}

func (s *fakeState) write(path string) error {
	b, err := json.Marshal(s)
	if err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", b, 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func statePath(dir string) string { return filepath.Join(dir, "state.json") }

func (s *fakeState) rows() (out []Row) {
	for _, x := range s.Streams {
		for _, r := range x.Rows {
			out = append(out, Row{Topic: x.Stream.Topic, Partition: x.Stream.Partition, Record: r})
		}
	}
	return out
}

// add writes batches, and returns their receipts.
func (s *fakeState) add(batches []*sdk.Batch, w wrongs) (receipts []sdk.Receipt, err error) {
	if w.is("repeats", "allrows") {
		for i := range s.Ledger.Deltas {
			s.Ledger.Deltas[i].Held = nil
		}
	}
	err = s.update(func(tx *ledger.Tx) error {
		var bent []*sdk.Batch
		for _, b := range batches {
			bent = append(bent, w.bendBatch(tx, *b))
		}
		receipts, err = tx.Write(bent, func(b *sdk.Batch, rows []sdk.RowRange) error { s.insert(b, rows, w); return nil })
		return err
	})
	return receipts, err
}

func (w wrongs) bendBatch(tx *ledger.Tx, b sdk.Batch) *sdk.Batch {
	if w.is("allrows") || w.is("claimsall") && len(b.Rows) > 1 {
		b.Rows = nil
	}
	if w.is("needsrows") && b.Frame.NumRecords() == 0 {
		b.Cursors = nil
	}
	b.Spans = slices.Clone(b.Spans)
	for i, sp := range b.Spans {
		if w.is("fencesnot") {
			b.Spans[i].Epoch = tx.Raw(sp.Stream).Epoch
		}
		if w.is("needsepoch") && sp.Epoch.IsZero() {
			b.Spans[i].Epoch.Number = 1
		}
	}
	return &b
}

func (s *fakeState) insert(b *sdk.Batch, rows []sdk.RowRange, w wrongs) {
	for _, r := range rows {
		for i := r.From; i < r.To; i++ {
			var rec frame.Record
			if b.Frame.Record(i, &rec); w.is("empty") && rec.Value == nil {
				rec.Value = []byte{}
			}
			x := s.of(b.Frame.Stream(b.Frame.StreamIndex(i)))
			x.Rows = append(x.Rows, copyOf(rec))
		}
	}
}
