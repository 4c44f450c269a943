package source

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var (
	errNoAnswer  = errors.New("the broker gives no answer")
	errThrottled = fmt.Errorf("%w: a quota is exceeded", errNoAnswer)
)

// firstBatch fetches without a check of the epochs. It returns nothing outside the log.
func (r *reader) firstBatch(ctx context.Context, x *run, from int64) ([]byte, error) {
	for began := r.table.now(); ; { // the client waits out each throttle
		batches, err := r.askForBatch(ctx, x, from)
		if !errors.Is(err, errThrottled) || r.table.now().Sub(began) > quotaPatience {
			return batches, err
		}
	}
}

func (r *reader) askForBatch(ctx context.Context, x *run, from int64) ([]byte, error) {
	l, ok := r.cluster.leader(x)
	if !ok {
		return nil, errors.New("no leader is known")
	}
	if x.fromFollower() {
		l.broker = x.route.follower
	}
	req := r.fetchRequest([]*run{x}, 1)
	req.Rack, req.MaxWaitMillis, req.IsolationLevel = "", 0, 0 // an open transaction must hide nothing
	req.Topics[0].Partitions[0].FetchOffset, req.Topics[0].Partitions[0].LastFetchedEpoch = from, -1
	resp, err := r.sendFetch(ctx, l.broker, req)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNoAnswer, err)
	}
	return onlyPartition(resp)
}

func onlyPartition(resp *kmsg.FetchResponse) (batches []byte, _ error) {
	if len(resp.Topics) == 0 && resp.ThrottleMillis > 0 {
		return nil, errThrottled
	}
	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return nil, fmt.Errorf("the broker's answer leaves it out (error code %d)", resp.ErrorCode)
	}
	p := resp.Topics[0].Partitions[0]
	if p.ErrorCode == kerr.OffsetOutOfRange.Code {
		return nil, nil
	}
	return p.RecordBatches, kerr.ErrorForCode(p.ErrorCode)
}
