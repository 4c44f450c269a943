package plugintest

import (
	"cmp"
	"context"
	"slices"

	"github.com/twg-io/twg/host/recordid"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/ledger"
)

func (s *fakeSink) Prune(_ context.Context, ps []sdk.Prune, dryRun bool) (out []sdk.Pruned, _ error) {
	s.bendAccounts("prunesall", func(d *ledger.Delta) {
		if ps[0].Below == sdk.MaxPosition && d.Floor > 0 {
			d.Void = append(d.Void, voidOf(0, d.Held[len(d.Held)-1].Next, coverage.Seek)...)
		}
	})
	var before []coverage.Void
	s.bendAccounts("keepsreason", func(d *ledger.Delta) { before = d.Void })
	err := s.transaction(func(st *fakeState) error {
		return st.update(func(tx *ledger.Tx) (err error) {
			out, err = tx.Prune(ps, dryRun, func(p sdk.Prune) (int64, int64, error) { return st.of(p.Stream).prune(p, dryRun) })
			return err
		})
	})
	s.bendAccounts("keepsreason", func(d *ledger.Delta) { d.Void = before })
	s.bendAccounts("nofloor", func(d *ledger.Delta) { d.Floor = 0 })
	return out, err
}

func (s *fakeStream) prune(p sdk.Prune, dryRun bool) (floor, rows int64, _ error) {
	floor = p.Below
	for _, r := range s.Rows {
		if !p.OlderThan.IsZero() && r.TimestampMS >= p.OlderThan.UnixMilli() {
			floor = min(floor, r.Position)
		}
	}
	left := slices.DeleteFunc(slices.Clone(s.Rows), func(r frame.Record) bool { return r.Position < floor })
	if rows = int64(len(s.Rows) - len(left)); !dryRun {
		s.Rows = left
	}
	return floor, rows, nil
}

func (s *fakeSink) Replay(_ context.Context, w sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, err error) {
	var x *fakeStream
	var raw *ledger.Account
	if err := s.transaction(func(st *fakeState) error {
		x, raw = st.of(w.Stream), st.load().Account(ledger.RawKey(w.Stream))
		return nil
	}); err != nil {
		return nil, err
	}
	for _, h := range raw.Set.HeldWithin(interval(w.From, w.Next)) {
		if s.wrong("overreads") {
			h.Next = w.Next
		}
		for from := h.From; from < h.Next; from += 1000 {
			b, err := x.batch(from, min(from+1000, h.Next), s.wrong("swallows"))
			if err != nil {
				return nil, err
			}
			if err := f(b); err != nil {
				return nil, err
			}
		}
		read = append(read, sdk.Span{Stream: w.Stream, From: h.From, Next: h.Next})
	}
	return read, nil
}

// batch is the rows of [from, next).
func (s *fakeStream) batch(from, next int64, swallows bool) (*sdk.Batch, error) {
	rows := slices.Clone(s.Rows)
	slices.SortFunc(rows, func(a, b frame.Record) int { return cmp.Compare(a.Position, b.Position) })
	var b frame.Builder
	k := b.Stream(s.Stream)
	for _, r := range rows {
		if r.Position >= from && r.Position < next && !(swallows && r.Value == nil) {
			b.Append(k, &r)
		}
	}
	buf, err := b.Encode(nil)
	if err != nil {
		return nil, err
	}
	out := &sdk.Batch{Spans: []sdk.Span{{Stream: s.Stream, From: from, Next: next}}}
	if out.Frame, err = frame.Open(buf); err != nil {
		return nil, err
	}
	var h recordid.Hasher
	out.IDs, err = h.Fill(nil, out.Frame)
	return out, err
}
