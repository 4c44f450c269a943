package source

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var (
	groupRefuses = subject{kind: "group"}
	noPartitions = subject{kind: "assignment"}
)

const membershipEvery = time.Second

// watchGroup logs what the client reports besides the group's errors, which
// reach clientHooks. It has nothing to fetch: no records come this way.
func (r *reader) watchGroup(ctx context.Context) {
	for ctx.Err() == nil {
		for _, e := range r.client.PollFetches(ctx).Errors() {
			if _, hooked := errors.AsType[*kgo.ErrGroupSession](e.Err); !hooked && ctx.Err() == nil {
				r.warn("group member", e.Topic, "topic", e.Topic, "partition", e.Partition, "error", e.Err)
			}
		}
	}
}

// explainAssignment says why this member has no partitions, while it has none.
func (r *reader) explainAssignment(ctx context.Context) {
	for began := time.Now(); pause(ctx, membershipEvery); {
		if !r.lacksPartitions() || r.waits.has(groupRefuses) {
			r.waits.end(noPartitions)
			began = time.Now()
			continue
		}
		w := r.whyUnassigned(ctx, began)
		w.matters = r.lacksPartitions
		r.waits.note(noPartitions, w)
	}
}

func (r *reader) whyUnassigned(ctx context.Context, began time.Time) wait {
	if r.joined.Load() {
		return wait{reason: fmt.Sprintf("other members of group %q have all partitions; one that was killed keeps them until its session ends", r.set.Group)}
	}
	g, err := r.describeGroup(ctx)
	if err != nil {
		return wait{reason: fmt.Sprintf("the coordinator of group %q does not answer: %v", r.set.Group, plain{r.blame(err)})}
	}
	if len(g.Members) < 2 {
		return wait{reason: fmt.Sprintf("joining group %q", r.set.Group)}
	}
	reason := fmt.Sprintf("group %q waits for its %d members (%s) to join; one that was killed counts until its session ends (session_timeout, %s)",
		r.set.Group, len(g.Members), memberHosts(g), r.set.SessionTimeout)
	if r.set.InstanceID == "" {
		reason += "; with instance_id a restart does not wait"
	}
	return wait{reason: reason, until: began.Add(r.set.SessionTimeout)}
}

// memberHosts names a few of the places where a group's members run.
func memberHosts(g *kmsg.DescribeGroupsResponseGroup) string {
	var hosts []string
	for _, m := range g.Members {
		hosts = append(hosts, m.ClientID+" at "+strings.TrimPrefix(m.ClientHost, "/"))
	}
	slices.Sort(hosts)
	if hosts = slices.Compact(hosts); len(hosts) > 3 {
		hosts = append(hosts[:3], "others")
	}
	return strings.Join(hosts, ", ")
}

func (r *reader) describeGroup(ctx context.Context) (*kmsg.DescribeGroupsResponseGroup, error) {
	ctx, cancel := r.slack.withTimeout(ctx, metadataAttempt)
	defer cancel()
	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Groups = []string{r.set.Group}
	resp, err := req.RequestWith(ctx, r.client)
	if err != nil {
		return nil, err
	}
	if len(resp.Groups) != 1 {
		return nil, fmt.Errorf("the coordinator answered for %d groups", len(resp.Groups))
	}
	g := &resp.Groups[0]
	if g.ErrorCode == kerr.GroupIDNotFound.Code { // not yet, or not a classic one
		return g, nil
	}
	return g, kerr.ErrorForCode(g.ErrorCode)
}

// reviewAssignment is for static members. One that comes back is handed its old
// partitions without a rebalance, even if topics or partitions have been added
// since; nobody would read those.
func (r *reader) reviewAssignment(ctx context.Context) {
	for pause(ctx, membershipEvery) {
		topics := r.cluster.current()
		if !r.joined.Load() || len(topics) == 0 {
			continue
		}
		g, err := r.describeGroup(ctx)
		if err != nil {
			continue
		}
		if g.State == "Stable" && !allAssigned(g, topics) {
			r.client.ForceRebalance()
		}
		return
	}
}

func allAssigned(g *kmsg.DescribeGroupsResponseGroup, topics map[string]topicInfo) bool {
	assigned := make(map[string]int)
	for _, m := range g.Members {
		var a kmsg.ConsumerMemberAssignment
		_ = a.ReadFrom(m.MemberAssignment) // what cannot be read counts as unassigned
		for _, t := range a.Topics {
			assigned[t.Topic] += len(t.Partitions)
		}
	}
	for name, info := range topics {
		if assigned[name] < len(info.leaders) {
			return false
		}
	}
	return true
}
