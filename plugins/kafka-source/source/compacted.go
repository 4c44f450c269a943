package source

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
)

// compactedFrom reports whether the leader's next record from a position on is one that x has yet
// to read. A new replica knows only the epochs that still have records, so compaction can look like a cut.
func (r *reader) compactedFrom(ctx context.Context, x *run, from int64) (bool, error) {
	batches, err := r.firstBatch(ctx, x, from)
	if err != nil {
		return false, fmt.Errorf("fetch offset %d: %w", from, err)
	}
	b, _, err := recordbatch.Split(batches)
	return err == nil && b.First >= x.next, nil
}

// firstBatch fetches without a check of the epochs. It returns nothing outside the log.
func (r *reader) firstBatch(ctx context.Context, x *run, from int64) ([]byte, error) {
	l, ok := r.cluster.leader(x)
	if !ok {
		return nil, errors.New("no leader is known")
	}
	req := r.fetchRequest([]*run{x}, 1)
	req.Rack, req.MaxWaitMillis = "", 0
	req.Topics[0].Partitions[0].FetchOffset, req.Topics[0].Partitions[0].LastFetchedEpoch = from, -1
	resp, err := r.client.Broker(int(l.broker)).Request(ctx, versioned(req))
	if err != nil {
		return nil, err
	}
	fetched := resp.(*kmsg.FetchResponse)
	if len(fetched.Topics) == 0 || len(fetched.Topics[0].Partitions) == 0 {
		return nil, fmt.Errorf("the broker's answer leaves it out (error code %d)", fetched.ErrorCode)
	}
	p := fetched.Topics[0].Partitions[0]
	if p.ErrorCode == kerr.OffsetOutOfRange.Code {
		return nil, nil
	}
	return p.RecordBatches, kerr.ErrorForCode(p.ErrorCode)
}

// forgetEpochs moves x to next without what it knows of the records below, and has the stored cursor emptied.
func (r *reader) forgetEpochs(x *run, next int64) part { return r.replaceEpochs(x, next, nil) }
