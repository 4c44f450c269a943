package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// clientHooks hears of failures that the client retries by itself.
type clientHooks struct{ r *reader }

// OnBrokerConnect implements kgo.HookBrokerConnect.
func (h clientHooks) OnBrokerConnect(b kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	s := subject{"connect", partition{num: b.NodeID}}
	switch {
	case errors.Is(err, context.Canceled):
	case err == nil:
		h.r.links.to(b.NodeID).dialled.Store(true)
		h.r.waits.end(s)
	case b.NodeID < 0:
		h.r.seeds.doubt()
	default:
		advice := cmp.Or(ruleFor(err).advice, "check that it runs and is not frozen, that it is below max.connections, and that its advertised.listeners can be reached from here")
		h.r.waits.note(s, wait{
			reason:  fmt.Sprintf("no connection to broker %d at %s: %v (%s)", b.NodeID, address(b.Host, b.Port), plain{err}, advice),
			matters: func() bool { return h.r.needs(b.NodeID) },
		})
	}
}

// needs reports whether a broker leads one of this member's partitions. While
// there are none, any broker may be the group's coordinator.
func (r *reader) needs(broker int32) bool {
	if !r.joined.Load() && !r.set.storeManaged() {
		return slices.Contains(r.cluster.brokerIDs(), broker)
	}
	topics := r.cluster.current()
	for topic, nums := range r.table.others(nil) {
		for _, n := range nums {
			if l, ok := topics[topic].leaders[n]; ok && l.broker == broker {
				return true
			}
		}
	}
	return false
}

// OnGroupManageError implements kgo.HookGroupManageError.
func (h clientHooks) OnGroupManageError(err error) {
	h.r.retryOrHalt(attempt{subject: groupRefuses, op: "join group " + h.r.set.Group}, err)
}
