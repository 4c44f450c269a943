package sink

import (
	"testing"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/sinkkit"
)

var (
	streamX = sdk.Stream{Topic: "x"}
	streamY = sdk.Stream{Topic: "y"}
)

// frameBatch has rows of X at the positions xs and then of Y at ys.
func frameBatch(t *testing.T, xs, ys []int64, spans ...sdk.Span) *sdk.Batch {
	t.Helper()
	var b frame.Builder
	for k, positions := range [][]int64{xs, ys} {
		s := b.Stream([]sdk.Stream{streamX, streamY}[k])
		for _, p := range positions {
			b.Append(s, &frame.Record{Position: p})
		}
	}
	buf, err := b.Encode(nil)
	if err != nil {
		t.Fatal(err)
	}
	v, err := frame.Open(buf)
	if err != nil {
		t.Fatal(err)
	}
	return &sdk.Batch{Frame: v, IDs: make([]byte, 16*v.NumRecords()), Spans: spans}
}

// Batches of one transaction that overlap give each row once.
func TestBuildTakesEachPositionOnce(t *testing.T) {
	l := &lane{states: map[pgstore.Claim]*pgstore.State{}}
	var jobs []*sinkkit.Job
	for _, c := range [][]int64{{0, 1, 2, 3}, {2, 3, 4, 5}, {0, 1}} {
		b := frameBatch(t, c, nil, sdk.Span{Stream: streamX, From: c[0], Next: c[len(c)-1] + 1})
		parts, err := sinkkit.Split(sdk.Session{}, b)
		if err != nil {
			t.Fatal(err)
		}
		l.states[claimOf(parts[0])] = &pgstore.State{Stream: streamX}
		jobs = append(jobs, &sinkkit.Job{Batch: b, Parts: parts})
	}
	tx, lost := l.build(jobs)
	if len(lost) > 0 || tx.rows.Len() != 6 {
		t.Fatalf("%d rows, lost %v", tx.rows.Len(), lost)
	}
	for i := range 6 {
		if seg, k := tx.rows.At(i); seg.Batch.Frame.Position(k) != int64(i) {
			t.Errorf("row %d is position %d", i, seg.Batch.Frame.Position(k))
		}
	}
}
