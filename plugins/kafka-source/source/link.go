package source

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// link names a connection over which a broker is fetched from.
type link struct {
	broker int32
	serial int64
}

// links numbers them. The client does not say what it dials for, but it does so
// for a fetch between being given the request and writing it.
type links struct{ byBroker sync.Map }

type linkCount struct {
	dialled atomic.Bool
	serial  atomic.Int64
	sending sync.Mutex
}

func (l *links) to(broker int32) *linkCount {
	c, ok := l.byBroker.Load(broker)
	if !ok {
		c, _ = l.byBroker.LoadOrStore(broker, new(linkCount))
	}
	return c.(*linkCount)
}

// sendFetch counts a failure as a new link, since it may have dialled without writing.
func (r *reader) sendFetch(ctx context.Context, broker int32, req *kmsg.FetchRequest) (*kmsg.FetchResponse, error) {
	c := r.links.to(broker)
	c.sending.Lock()
	defer c.sending.Unlock()
	c.dialled.Store(false)
	resp, err := r.client.Broker(int(broker)).Request(ctx, versioned(req))
	if err != nil {
		c.serial.Add(1)
		return nil, err
	}
	return resp.(*kmsg.FetchResponse), nil
}

// OnBrokerWrite implements kgo.HookBrokerWrite.
func (h clientHooks) OnBrokerWrite(b kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if c := h.r.links.to(b.NodeID); key == kmsg.Fetch.Int16() && c.dialled.Swap(false) {
		c.serial.Add(1)
	}
}
