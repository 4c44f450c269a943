package source

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/sdk"
)

// While no broker answers, the host is told so of every topic, and taken back
// when one does; what is absent stays so.
func TestSilenceIsTold(t *testing.T) {
	dir := t.TempDir()
	first := newBroker(t, kfake.DataDir(dir))
	first.create(1, "t", nil)
	first.fill("t", 0, 0, 5)
	h := newHost(t).open(first.settings("g", "t", "none"))
	h.untilRows(5)
	there := sdk.Topic{Name: "t", Presence: sdk.TopicThere}
	h.until("word of the topics", func() bool { return len(h.topics) > 0 && h.topics[len(h.topics)-1][0] == there })

	_, text, _ := net.SplitHostPort(first.ListenAddrs()[0])
	var port int
	_, _ = fmt.Sscan(text, &port)
	first.Cluster.Close()
	h.until("word of the brokers' silence", func() bool {
		last := h.topics[len(h.topics)-1]
		return last[0].Presence == sdk.TopicPending && strings.Contains(last[0].Reason, "do not answer") && last[1].Presence == sdk.TopicAbsent
	})
	newBroker(t, kfake.DataDir(dir), kfake.Ports(port))
	h.until("word that the topic is there again", func() bool { return h.topics[len(h.topics)-1][0] == there })
}

// The client's own retries must not outlast our deadlines, whose error would take the cause's place.
func TestAnOutageIsToldWithItsCause(t *testing.T) {
	b := newBroker(t)
	b.create(1, "t", nil)
	b.fill("t", 0, 0, 5)
	h, set := newHost(t), b.settings("g", "t")
	h.commit, set.SessionTimeout = false, time.Minute
	last := h.open(set).untilRows(5)[4]
	b.Cluster.Close()
	errs := h.reader.Commit(t.Context(), []sdk.Mark{{Stream: last.stream, Run: last.run, Next: 5}})
	if len(errs) != 1 || !errors.Is(errs[0], syscall.ECONNREFUSED) {
		t.Errorf("commit: %v", errs)
	}
	h.untilWaitsFor("reach brokers", "connection refused")
}

func TestAFrozenBrokerIsToldWithAdvice(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.create(1, "t", nil)
	b.fill("t", 0, 0, 5)
	h, set := newHost(t), b.settings("g", "t")
	set.MetadataMaxAge = 100 * time.Millisecond
	h.open(set).untilRows(5)
	thawed := make(chan struct{})
	defer close(thawed)
	b.ControlKey(int16(kmsg.Metadata), func(kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		b.SleepControl(func() { <-thawed })
		return nil, nil, false
	})
	h.untilWaitsFor("reach brokers", "timed out (check that the brokers are neither frozen")
}

func TestAnIssuerThatTimesOutKeepsItsAdvice(t *testing.T) {
	got := explain(fmt.Errorf("%w: %w", login.ErrIssuerDown, context.DeadlineExceeded))
	if !strings.Contains(got, "sasl.token_url") || strings.Contains(got, "brokers") {
		t.Error(got)
	}
}

func (h *host) untilWaitsFor(what, cause string) {
	h.t.Helper()
	h.until("word of "+cause, func() bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(h.waits)), func(w sdk.Wait) bool {
			return strings.HasPrefix(w.Reason, what) && strings.Contains(w.Reason, cause)
		})
	})
}

func TestAMissingCoordinatorIsToldWithItsCause(t *testing.T) {
	b := newBroker(t)
	b.create(1, "t", nil)
	b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.FindCoordinator}, Err: kerr.CoordinatorNotAvailable, Count: -1})
	set := b.settings("g", "t")
	set.SessionTimeout = time.Minute // a join that has failed would be told instead
	newHost(t).open(set).untilWaitsFor("the coordinator of group", "COORDINATOR_NOT_AVAILABLE")
}

func TestARefusedLoginIsNotCalledSilence(t *testing.T) {
	for err, want := range map[error]string{kerr.SaslAuthenticationFailed: "refuses the credentials", net.ErrClosed: "do not answer"} {
		if got := unanswered(map[partition]answer{{"t", 1}: {err: err}})["t"]; !strings.Contains(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// One broker of several is away: the host is told so of the topics of which it
// leads a partition, without a pause, until it answers.
func TestOneBrokerIsSilent(t *testing.T) {
	b := newBroker(t)
	var away atomic.Bool
	b.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		return endsWithout(r.(*kmsg.ListOffsetsRequest), partition{"t", 1}), nil, away.Load()
	})
	for _, topic := range []string{"t", "u"} {
		b.create(2, topic, nil)
		b.fill(topic, 0, 0, 5)
	}
	h := newHost(t).open(b.settings("g", "t", "u"))
	h.untilRows(10)
	of := func(list []sdk.Topic, name string) sdk.Topic {
		return list[slices.IndexFunc(list, func(x sdk.Topic) bool { return x.Name == name })]
	}
	last := func(name string) sdk.Topic { return of(h.topics[len(h.topics)-1], name) }
	h.until("word of both topics", func() bool {
		return len(h.topics) > 0 && last("t").Presence == sdk.TopicThere && last("u").Presence == sdk.TopicThere
	})
	away.Store(true)
	var began int
	h.until("word of the broker's silence", func() bool {
		began = len(h.topics)
		return last("t").Presence == sdk.TopicPending && strings.Contains(last("t").Reason, "partition 1") && last("u").Presence == sdk.TopicThere
	})
	h.reader.(*reader).answered(errors.New("it was the one that was asked for metadata"))
	h.until("word of the other topic", func() bool {
		for _, list := range h.topics[began:] {
			if of(list, "t").Presence != sdk.TopicPending {
				t.Errorf("it was said to be there meanwhile: %v", list)
			}
		}
		return last("u").Presence == sdk.TopicThere
	})
	away.Store(false)
	h.until("word that the topic is there again", func() bool { return last("t").Presence == sdk.TopicThere })
}

// A broker at its connection limit still answers on the connections that it has.
func TestABrokerThatDropsOnlyFetchesIsTold(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	var full atomic.Bool
	b.ControlKey(int16(kmsg.Fetch), func(kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		return nil, errors.New("hang up"), full.Load()
	})
	b.create(1, "t", nil)
	b.fill("t", 0, 0, 5)
	h := newHost(t).open(b.settings("g", "t"))
	h.untilRows(5)
	last := func() sdk.Topic { return h.topics[len(h.topics)-1][0] }
	full.Store(true)
	h.until("word of the fetches", func() bool {
		return len(h.topics) > 0 && last().Presence == sdk.TopicPending && strings.Contains(last().Reason, "fetch t/0")
	})
	full.Store(false)
	h.until("word that the topic is there again", func() bool { return last().Presence == sdk.TopicThere })
}

// endsWithout answers that all partitions end at 5, but for one that has no
// answer.
func endsWithout(req *kmsg.ListOffsetsRequest, lacks partition) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	for _, t := range req.Topics {
		rt := kmsg.NewListOffsetsResponseTopic()
		rt.Topic = t.Topic
		for _, p := range t.Partitions {
			rp := kmsg.NewListOffsetsResponseTopicPartition()
			rp.Partition, rp.Offset = p.Partition, 5
			if (partition{t.Topic, p.Partition}) == lacks {
				rp.Offset, rp.ErrorCode = -1, kerr.UnknownServerError.Code
			}
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}
