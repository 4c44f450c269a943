package source

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// rowLog is a host that notes each row it is sent.
type rowLog struct {
	sdk.Events
	rows []string
}

func (*rowLog) WaitCredit(context.Context) (int64, error) { return 1, nil }

func (l *rowLog) Batch(_ context.Context, b *sdk.Batch) error {
	var r frame.Record
	for i := range b.Frame.NumRecords() {
		b.Frame.Record(i, &r)
		l.rows = append(l.rows, fmt.Sprintf("%d@%d %s %s", b.Frame.Stream(b.Frame.StreamIndex(i)).Partition, r.Position, r.Value, r.Headers[0].Value))
	}
	b.Release()
	return nil
}

// The next record waits for a full frame to go, or for one that has its stream already.
func TestARevokeLeavesTheWaitingRecordAlone(t *testing.T) {
	for _, frameRecords := range []int{3, 100} {
		host := &rowLog{}
		s := &sender{table: newTable(), events: host, limits: sdk.Limits{FrameRecords: frameRecords, FrameBytes: 1 << 20}}
		add := func(r *run, offset int64, text string) {
			rec := &recordbatch.Record{Offset: offset, Value: []byte(text), Headers: []recordbatch.Header{{Value: []byte(text)}}}
			if err := s.add(t.Context(), r, s.take(rec, frame.TimestampCreate), 0); err != nil {
				t.Fatal(err)
			}
		}
		behind, revoked, ahead := &run{}, &run{stream: sdk.Stream{Partition: 1}}, &run{stream: sdk.Stream{Partition: 2}}
		add(behind, 0, "a")
		add(revoked, 0, "b")
		add(ahead, 900, "c")
		revoked.over = true
		add(behind, 1, "d")
		err := s.flush(t.Context())
		if want := []string{"0@0 a a", "2@900 c c", "0@1 d d"}; err != nil || !slices.Equal(host.rows, want) || behind.sent != 2 {
			t.Errorf("frames of %d: sent %q and goes on at %d (%v), want %q and 2", frameRecords, host.rows, behind.sent, err, want)
		}
	}
}
