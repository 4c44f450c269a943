package lockstep

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/recordid"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/ledger"
)

func (p *pair) acquire() { p.acquireThese(several(p, "streams", 1, p.stream)) }

func (p *pair) acquireThese(streams []sdk.Stream) {
	owner := fmt.Sprint("host ", p.number("owner", 1, 2))
	got, err := p.Store.Acquire(p.t.Context(), owner, streams)
	p.must(err)
	p.tokens = nil
	for _, a := range got {
		p.tokens, p.epochs[a.Stream] = append(p.tokens, a.Epoch.Token), slices.Insert(p.epochs[a.Stream], 0, a.Epoch)
	}
	want, err := p.model.Acquire(p.t.Context(), owner, streams)
	p.must(err)
	p.equal("acquire", got, want)
}

func (p *pair) write() {
	s := p.stream()
	b := p.batch(s, p.interval())
	var want []sdk.Receipt
	p.must(p.model.Update(func(tx *ledger.Tx) (err error) {
		want, err = tx.Write([]*sdk.Batch{b}, p.insert)
		return err
	}))
	p.equal("write", p.Write(b), want[0].Outcomes[0].Kind)
	p.compareCoverage(sdk.LaneRaw)
	p.compareCursors()
}

func (p *pair) insert(b *sdk.Batch, rows []sdk.RowRange) error {
	s := b.Spans[0].Stream
	for _, r := range rows {
		for i := r.From; i < r.To; i++ {
			p.rows[s] = append(p.rows[s], b.Frame.Position(i))
		}
	}
	return nil
}

// batch has a row at every position.
func (p *pair) batch(s sdk.Stream, i coverage.Interval) *sdk.Batch {
	var rows frame.Builder
	for at := i.From; at < i.Next; at++ {
		rows.Append(rows.Stream(s), &frame.Record{Position: at, TimestampMS: 1})
	}
	buf, err := rows.Encode(nil)
	p.must(err)
	b := &sdk.Batch{Spans: []sdk.Span{{Stream: s, From: i.From, Next: i.Next, Run: 1, Epoch: p.epoch(s)}}}
	b.Frame, err = frame.Open(buf)
	p.must(err)
	b.IDs, err = new(recordid.Hasher).Fill(nil, b.Frame)
	p.must(err)
	if !p.sometimes("no cursor") {
		b.Cursors = []sdk.Cursor{{Stream: s, Position: i.Next, Token: []byte{byte(i.Next)}}}
	}
	return b
}

func (p *pair) recordRaw() {
	p.recordThese(sdk.LaneRaw, several(p, "records", 1, func() sdk.CoverageRecord {
		s := p.stream()
		return sdk.CoverageRecord{Stream: s, Epoch: p.epoch(s), Void: several(p, "voids", 0, p.void)}
	})...)
	p.compareCoverage(sdk.LaneRaw)
}

func (p *pair) prune() {
	prunes, dryRun := []sdk.Prune{{Stream: p.stream(), Below: positions - p.number("keep", 0, positions)}}, p.sometimes("dry run")
	got, err := p.Store.Prune(p.t.Context(), prunes, dryRun)
	p.must(err)
	if p.WholeFiles {
		prunes[0].Below = min(prunes[0].Below, got[0].RawFloor)
	}
	var want []sdk.Pruned
	p.must(p.model.Update(func(tx *ledger.Tx) (err error) {
		want, err = tx.Prune(prunes, dryRun, func(x sdk.Prune) (int64, int64, error) { return x.Below, p.deleteRows(x, dryRun), nil })
		return err
	}))
	p.equal("prune", got, want)
	p.compareCoverage(sdk.LaneRaw)
	p.compareFloors(sdk.LaneRaw)
}

func (p *pair) deleteRows(x sdk.Prune, dryRun bool) int64 {
	all := p.rows[x.Stream]
	left := slices.DeleteFunc(slices.Clone(all), func(at int64) bool { return at < x.Below })
	if !dryRun {
		p.rows[x.Stream] = left
	}
	return int64(len(all) - len(left))
}
