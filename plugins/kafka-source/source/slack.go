package source

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// largeMetadata is the size from which the time to read metadata tells of the link.
	largeMetadata = 16 << 10
	maxSlack      = 2 * time.Minute
)

// slack lengthens the deadlines of requests that grow with the number of partitions, or share a
// connection with those. Over a slow link they would be given up halfway, and sent again for ever.
// A silent broker earns none.
type slack struct{ nanoseconds atomic.Int64 }

func (s *slack) withTimeout(ctx context.Context, usual time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, usual+time.Duration(s.nanoseconds.Load()))
}

// OnBrokerRead implements kgo.HookBrokerRead. A response that was cut short counts too.
func (h clientHooks) OnBrokerRead(_ kgo.BrokerMetadata, key int16, bytes int, _, took time.Duration, _ error) {
	if key == kmsg.Metadata.Int16() && bytes >= largeMetadata {
		h.r.slack.nanoseconds.Store(int64(min(4*took, maxSlack))) // several may be in line
	}
}
