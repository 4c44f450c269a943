package source

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// turns lets one commit through at a time: two requests on different
// connections could otherwise overtake each other.
type turns chan struct{}

func newTurns() turns { return make(turns, 1) }

func (t turns) take(ctx context.Context) error {
	select {
	case t <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t turns) give() { <-t }

// wait returns once what is under way is over.
func (t turns) wait() {
	t <- struct{}{}
	<-t
}

const (
	commitRetry    = 100 * time.Millisecond
	commitPatience = 5 * time.Second // a rebalance is over by then, or a longer one is
	commitTimeout  = 10 * time.Second
)

// commit stores marks with the group, all in one request, and asks again for
// those that a rebalance or a move of the coordinator kept out.
func (r *reader) commit(ctx context.Context, marks []sdk.Mark) []error {
	errs := make([]error, len(marks))
	pending := make([]int, len(marks))
	for i := range marks {
		pending[i] = i
	}
	if err := r.commits.take(ctx); err != nil {
		fill(errs, pending, sdk.Errorf(sdk.KindRetryable, "commit", "%w", plain{err}))
		return errs
	}
	defer r.commits.give()
	for began := time.Now(); len(pending) > 0; {
		pending = r.commitOnce(ctx, marks, pending, errs)
		if len(pending) > 0 && (time.Since(began) >= commitPatience || !pause(ctx, commitRetry)) {
			break // errs says why
		}
	}
	for _, err := range errs {
		if err != nil {
			return errs
		}
	}
	return nil
}

// commitOnce tries the pending marks and returns those to be tried again.
func (r *reader) commitOnce(ctx context.Context, marks []sdk.Mark, pending []int, errs []error) (again []int) {
	for _, i := range pending {
		errs[i] = nil
	}
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group = r.set.Group
	if r.set.InstanceID != "" {
		req.InstanceID = &r.set.InstanceID
	}
	if r.set.storeManaged() || !r.connected.Load() { // in the latter case no run is known
		r.answerMarks(marks, pending, errs)
		return nil
	}
	list := r.table.admit(marks, pending, errs, func() {
		req.MemberID, req.Generation = r.credentials()
	})
	if len(list) == 0 {
		return nil
	}
	addMarks(req, list)
	faultpoint.Hit("commit")
	ctx, cancel := r.slack.withTimeout(ctx, commitTimeout)
	defer cancel()
	resp, err := req.RequestWith(ctx, r.client)
	if err != nil {
		for _, c := range list {
			var retry bool
			if retry, errs[c.index] = r.commitFailed(c.mark.Stream, err); retry {
				again = append(again, c.index)
			}
		}
		return again
	}
	faultpoint.Hit("committed")
	return r.readCommit(resp, list, errs)
}

// metadata stands beside the position.
func (c committable) metadata() metadata {
	m := metadata{Incarnation: c.mark.Stream.Incarnation, Parts: c.parts}
	if base, _, _ := strings.Cut(m.Incarnation, cutMark); base == "" {
		m.Topic = incarnation(c.topicID)
	}
	return m
}

func addMarks(req *kmsg.OffsetCommitRequest, list []committable) {
	topics := make(map[string]int)
	for _, c := range list {
		i, ok := topics[c.mark.Stream.Topic]
		if !ok {
			i = len(req.Topics)
			topics[c.mark.Stream.Topic] = i
			t := kmsg.NewOffsetCommitRequestTopic()
			t.Topic, t.TopicID = c.mark.Stream.Topic, c.topicID
			req.Topics = append(req.Topics, t)
		}
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset = c.mark.Stream.Partition, c.mark.Next
		p.Metadata = kmsg.StringPtr(c.metadata().String())
		req.Topics[i].Partitions = append(req.Topics[i].Partitions, p)
	}
}

// readCommit notes what became of each mark.
func (r *reader) readCommit(resp *kmsg.OffsetCommitResponse, list []committable, errs []error) (again []int) {
	codes := make(map[partition]int16)
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			codes[responseCommitKey(&t, p.Partition)] = p.ErrorCode
		}
	}
	for _, c := range list {
		s := c.mark.Stream
		code, ok := codes[partition{string(c.topicID[:]), s.Partition}]
		if !ok {
			code, ok = codes[partition{s.Topic, s.Partition}]
		}
		err := kerr.ErrorForCode(code)
		if !ok {
			err = errors.New("the coordinator did not answer for it")
		}
		if err == nil {
			r.table.noteCommitted(c.mark)
			r.waits.end(subject{waitCommit, partition{s.Topic, s.Partition}})
			continue
		}
		var retry bool
		if retry, errs[c.index] = r.commitFailed(s, err); retry {
			again = append(again, c.index)
		}
	}
	return again
}

func responseCommitKey(t *kmsg.OffsetCommitResponseTopic, p int32) partition {
	if t.TopicID != ([16]byte{}) {
		return partition{string(t.TopicID[:]), p}
	}
	return partition{t.Topic, p}
}

// commitFailed says what the host can do about a mark that was not stored, and
// whether it is worth another attempt right away.
func (r *reader) commitFailed(s sdk.Stream, err error) (retry bool, _ error) {
	p := partition{s.Topic, s.Partition}
	switch {
	case errors.Is(err, kerr.UnknownMemberID), errors.Is(err, kerr.FencedMemberEpoch):
		// This member is not in the group. The host hears that the stream is lost
		// once the client has noticed, so this need be no fence.
	case errors.Is(err, kerr.FencedInstanceID):
		// It may have been overtaken by this member's own return. If there is another
		// with its id, the next heartbeat says so.
	case errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.UnknownTopicOrPartition):
		// The topic is another one, and the runs are about to be lost; or the
		// coordinator has not heard of it yet, and this member still owns it: a
		// host that was told otherwise would not start the stream again.
		r.wantMetadata()
	case errors.Is(err, kerr.IllegalGeneration), errors.Is(err, kerr.RebalanceInProgress), errors.Is(err, kerr.StaleMemberEpoch):
		// A rebalance: the next attempt carries the new generation, if the
		// stream is still assigned then.
		retry = true
	case errors.Is(err, context.Canceled):
	default:
		owned := func() bool { owned, _ := r.table.owns(p); return owned }
		if fatal := r.failed(attempt{subject{waitCommit, p}, "commit " + p.String(), owned}, err); fatal != nil {
			return false, fatal
		}
		retry = ruleFor(err) == outage
	}
	e := sdk.Errorf(sdk.KindRetryable, "commit "+s.String(), "%w", plain{err})
	e.Scope = sdk.ScopeRun
	return retry, e
}

func fill(errs []error, at []int, err error) {
	for _, i := range at {
		errs[i] = err
	}
}

// pause waits for d; false: ctx has ended.
func pause(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
