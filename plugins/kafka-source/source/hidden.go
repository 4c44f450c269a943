package source

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// isDenied is the answer about any name that the user may not see, even if there is no such topic.
func isDenied(err error) bool { return errors.Is(err, kerr.TopicAuthorizationFailed) }

// denialPatience is how long a topic that was visible may be denied before it is given up.
func (s *Settings) denialPatience() time.Duration { return max(s.RetryTimeout, deletedAfter) }

// addHidden asks by name about the topics that a list of all no longer has. Such a
// list leaves out what the user may not see, just like what was deleted.
func (c *cluster) addHidden(ctx context.Context, all *kmsg.MetadataResponse) error {
	names := c.leftOut(all)
	if c.pattern == nil || len(names) == 0 {
		return nil
	}
	resp, err := c.ask(ctx, names)
	if err != nil {
		return err
	}
	deleted := func(t kmsg.MetadataResponseTopic) bool { return t.ErrorCode == kerr.UnknownTopicOrPartition.Code }
	all.Topics = slices.Concat(all.Topics, slices.DeleteFunc(slices.Clone(resp.Topics), deleted))
	return nil
}

// leftOut gives a hidden topic up in the end, since it may have been deleted along with its permissions.
func (c *cluster) leftOut(all *kmsg.MetadataResponse) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	known := make(map[string]topicInfo)
	maps.Copy(known, c.topics)
	for topic, since := range c.deniedSince {
		if time.Since(since) < c.denialPatience {
			known[topic] = topicInfo{}
		}
	}
	for _, t := range all.Topics {
		delete(known, deref(t.Topic))
	}
	return slices.Collect(maps.Keys(known))
}

func (c *cluster) isLongDenied(topic string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	since, denied := c.deniedSince[topic]
	return denied && time.Since(since) >= c.denialPatience
}

// keptOutSince is when a denial first kept a topic from being started. With the consumer
// protocol, that of any topic keeps a member out of its group. The caller holds announcing.
func (r *reader) keptOutSince(topic string) (since time.Time, denied bool) {
	if len(r.firstDenied) > 0 && r.set.GroupProtocol == "consumer" && !r.set.storeManaged() {
		return slices.MinFunc(slices.Collect(maps.Values(r.firstDenied)), time.Time.Compare), true
	}
	since, denied = r.firstDenied[topic]
	return since, denied
}

// missingSince carries forward since when topics have been missing for one cause.
func missingSince(before map[string]time.Time, missing map[string]error, cause error) map[string]time.Time {
	since := map[string]time.Time{}
	for topic, err := range missing {
		if errors.Is(err, cause) {
			since[topic] = cmp.Or(before[topic], time.Now())
		}
	}
	return since
}
