package source

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

const announceRetry = 500 * time.Millisecond

// announce tells the host about new assignments, with what the group has
// committed. It tries again until that is known.
func (r *reader) announce(ctx context.Context) {
	reading := attempt{subject{kind: "offsets"}, "read the topics and their committed offsets", func() bool { return len(r.table.unannounced()) > 0 }}
	for {
		var retry <-chan time.Time
		if parts := r.table.unannounced(); len(parts) > 0 {
			if err := r.announceThese(ctx, parts); err == nil {
				r.waits.end(reading.subject)
			} else if ctx.Err() == nil {
				r.retryOrHalt(reading, err)
				retry = time.After(announceRetry)
			}
			r.tellTopicsAgain() // the host has them now
		}
		select {
		case <-ctx.Done():
			return
		case <-r.announceWanted:
		case <-retry:
		}
	}
}

// announceThese announces those of parts that exist. watchMetadata looks out
// for the others.
func (r *reader) announceThese(ctx context.Context, parts []partition) error {
	missing, err := r.refreshNow(ctx)
	if err != nil {
		return err
	}
	r.survey(missing)
	// What appears while the offsets are read would seem to have none.
	parts = slices.DeleteFunc(parts, func(p partition) bool { return !r.hasPartition(p) })
	tenures := make([]uint64, len(parts)) // the offsets may be too old for later ones
	for i, p := range parts {
		tenures[i] = r.table.tenure(p)
	}
	held, err := r.held(ctx)
	if err != nil {
		return err
	}
	r.announcing.Lock()
	defer r.announcing.Unlock()
	var list []sdk.Assignment
	for i, p := range parts {
		id, topicID, count, ok := r.cluster.identify(p)
		if !ok || !r.cluster.has(p) {
			continue
		}
		parts := r.partsAtFirst(id, held, count)
		if r.table.announce(p, tenures[i], id, topicID, parts) {
			a := r.assignment(p, id, held, parts)
			a.Tenure = tenures[i]
			list = append(list, a)
		}
	}
	if len(list) == 0 {
		return nil
	}
	r.hasAnnounced = true
	return r.events.Assigned(ctx, list)
}

// held is what the group has committed; nothing where there is no group.
func (r *reader) held(ctx context.Context) (committedOffsets, error) {
	if r.set.storeManaged() {
		return nil, nil
	}
	topics := r.cluster.current()
	held, err := fetchCommitted(ctx, r.client, r.set.Group, topics)
	r.adopt(held, topics)
	return held, err
}
