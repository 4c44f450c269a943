package source

import (
	"context"
	"slices"
	"time"
)

const (
	metadataMinAge  = 250 * time.Millisecond
	metadataAttempt = 5 * time.Second
)

// watchMetadata keeps the cluster's picture fresh, fetches from each broker
// that there is, and notices topics that were created anew.
func (r *reader) watchMetadata(ctx context.Context) {
	if !r.firstContact(ctx) {
		return
	}
	fetching := make(map[int32]bool)
	missing := make(map[string]string)
	for {
		r.refreshMetadata(ctx, missing)
		r.fetchFromAll(ctx, fetching)
		r.seeds.noteBrokers(r.cluster.brokerIDs())
		if !pause(ctx, metadataMinAge) {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-r.metadataWanted:
		case <-time.After(r.metadataAge()):
		}
	}
}

// leaderEvery is how long to wait for the leader of a partition that has none,
// and for a topic that is not there.
const leaderEvery = time.Second

// metadataAge is how long the picture of the cluster is good enough. While a
// partition has no leader nobody fetches from it, and so nobody finds out that
// it has one again. The same is true of a topic that is not there.
func (r *reader) metadataAge() time.Duration {
	awaited := !r.set.storeManaged() && len(r.table.unannounced()) > 0
	if awaited || r.unread() || r.table.anyRun(r.leaderless) {
		return min(leaderEvery, r.set.MetadataMaxAge)
	}
	return r.set.MetadataMaxAge
}

func (r *reader) leaderless(x *run) bool {
	l, ok := r.cluster.leader(x)
	return !ok || l.broker < 0
}

func (r *reader) fetchFromAll(ctx context.Context, fetching map[int32]bool) {
	for _, id := range r.cluster.brokerIDs() {
		if !fetching[id] {
			fetching[id] = true
			r.wg.Go(func() { r.fetchFrom(ctx, id) })
		}
	}
}

// refreshNow is for those who cannot wait for watchMetadata. That has to look as well: only it
// acts on a new broker, leader or topic, and it would take the fresh picture for a quiet one.
func (r *reader) refreshNow(ctx context.Context) (missing map[string]error, err error) {
	defer r.wantMetadata()
	return r.cluster.refresh(ctx)
}

func (r *reader) refreshMetadata(ctx context.Context, known map[string]string) {
	reading := attempt{subject: subject{kind: "metadata"}, op: r.reaching()}
	asking, cancel := r.slack.withTimeout(ctx, metadataAttempt)
	defer cancel()
	missing, err := r.cluster.refresh(asking)
	if err != nil {
		if ctx.Err() == nil {
			r.retryOrHalt(reading, err)
			r.answered(err)
			r.wantMetadata()
			r.seeds.doubt()
		}
		return
	}
	r.waits.end(reading.subject)
	if len(r.table.running()) == 0 { // else reportLag says it
		r.answered(nil)
	}
	r.survey(missing)
	r.logMissing(missing, known)
	r.replaceTopics()
	r.forgetDeleted(missing)
	if slices.ContainsFunc(r.table.unannounced(), r.cluster.has) {
		r.wantAnnouncement()
	}
	wake(r.othersWanted) // a new partition may go to another member, with no rebalance for this one
	r.table.poke()
}

// logMissing says once what is wrong with a topic.
func (r *reader) logMissing(missing map[string]error, known map[string]string) {
	now := r.cluster.current()
	for topic, why := range known {
		if _, there := now[topic]; there {
			delete(known, topic)
			r.log.Info("topic is there", "topic", topic)
		} else if missing[topic] == nil {
			delete(known, topic)
			r.log.Warn("no longer waiting for the topic; it is read again if it comes back", "topic", topic, "error", why)
		}
	}
	for topic, err := range missing {
		if known[topic] != err.Error() {
			known[topic] = err.Error()
			r.log.Warn("topic cannot be read, waiting for it", "topic", topic, "error", err)
		}
	}
}

// replaceTopics ends the runs of topics that were deleted and created again,
// and announces their streams anew.
func (r *reader) replaceTopics() {
	now := r.cluster.current()
	for topic, id := range r.table.topicIDs() {
		info, ok := now[topic]
		if !ok || info.id == id {
			continue
		}
		r.logNewID(topic, id, info.id)
		r.announceAnew(topic, info.id)
	}
}

// announceAnew ends a topic's runs, unless they read the one with this id.
func (r *reader) announceAnew(topic string, id [16]byte) {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	gone := r.table.replace(topic, id)
	r.tellTopicsLocked(r.missing) // first, or the host could think that it has caught up
	r.tellLost(gone)
	r.wantAnnouncement()
}
