package source

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/twg-io/twg/sdk"
)

// redpanda has what sets Redpanda apart for a consumer: no topic ids, a Fetch
// that reports no cuts, no special timestamps, and only the classic groups.
func redpanda() *kversion.Versions {
	v := kversion.V3_1_0()
	for key, version := range map[kmsg.Key]int16{kmsg.Fetch: 11, kmsg.ListOffsets: 4, kmsg.Metadata: 8, kmsg.OffsetFetch: 7, kmsg.FindCoordinator: 3} {
		v.SetMaxKeyVersion(key.Int16(), version)
	}
	return v
}

func oldBrokers() map[string]*kversion.Versions {
	withoutIDs := kversion.V3_5_0()
	withoutIDs.SetMaxKeyVersion(kmsg.Metadata.Int16(), 9)
	return map[string]*kversion.Versions{
		"2.4": kversion.V2_4_0(), "2.6": kversion.V2_6_0(), "2.8": kversion.V2_8_0(), "3.1": kversion.V3_1_0(),
		"3.5 without topic ids": withoutIDs, "Redpanda": redpanda(),
	}
}

func TestOldVersions(t *testing.T) {
	s := together(t)
	defer s.wait()
	for name, v := range oldBrokers() {
		for _, protocol := range []string{"classic", "consumer"} {
			s.run(name+"/"+protocol, func(t *testing.T) { readsTwoTopics(t, newBroker(t, kfake.MaxVersions(v)), protocol) })
		}
	}
}

// readsTwoTopics reads, commits and continues. Without ids, only their names
// tell topics apart in a request.
func readsTwoTopics(t *testing.T, b *broker, protocol string) {
	sizes := map[string]int{"a": 10, "b": 20}
	for topic, n := range sizes {
		b.create(1, topic, nil)
		b.fill(topic, 0, 0, n)
	}
	set := b.settings("g", "a", "b")
	set.GroupProtocol, set.InstanceID, set.SessionTimeout = protocol, "one", time.Minute
	h := newHost(t).open(set)
	h.untilRows(30)
	for topic, n := range sizes {
		b.untilCommitted("g", topic, 0, int64(n))
	}
	h.close()
	h = newHost(t).open(set)
	h.until("both ends", func() bool { return len(h.ends) == 2 })
	for topic, n := range sizes {
		b.fill(topic, 0, n, 1)
	}
	for _, r := range h.untilRows(2) {
		if n := sizes[r.stream.Topic]; r.position != int64(n) || string(r.key) != fmt.Sprint("k", n) {
			t.Errorf("%s went on with %s at %d", r.stream.Topic, r.key, r.position)
		}
	}
	h.untilCalm()
}

// The log has offsets 0-9 of its first leader and 10-19 of the next.
func TestCutOnBrokersThatDoNotReportIt(t *testing.T) {
	s := together(t)
	defer s.wait()
	for _, name := range []string{"2.4", "Redpanda"} {
		for _, read := range []int64{10, 15, 25} { // of the first leader's
			s.run(fmt.Sprint(name, "/", read), func(t *testing.T) {
				b := filled(t, kfake.MaxVersions(oldBrokers()[name]))
				cursor := history{{b.epoch("t"), 0}}.token()
				b.ShufflePartitionLeaders()
				b.fill("t", 0, 10, 10)
				h, stream := manual(t, b, b.settings("g", "t"))
				if err := h.startAs(sdk.Start{Stream: stream, Run: newRun(), Position: read, Cursor: cursor}); err != nil {
					t.Fatal(err)
				}
				if read == 10 {
					h.untilRows(10)
					return
				}
				h.until("a gap", func() bool { return len(h.gaps) > 0 })
				if g := h.gaps[0]; g.Cause != sdk.GapDiverged || g.Available != 10 || h.count() > 0 {
					t.Errorf("gap %+v after %d rows, want a cut at 10", g, h.count())
				}
			})
		}
	}
}

func TestAnswerWithoutThePartition(t *testing.T) {
	t.Parallel()
	b := filled(t)
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		return r.ResponseKind(), nil, true
	})
	newHost(t).open(b.settings("g", "t")).untilWaiting("fetch t/0", "leaves it out")
}

// The fake stands in for a new topic by giving the offset that was read another timestamp.
func TestWithoutIDsAFailedFetchIsFollowedByALook(t *testing.T) {
	t.Parallel()
	b := newBroker(t, kfake.NumBrokers(1), kfake.MaxVersions(kversion.V2_4_0()))
	b.create(1, "t", nil)
	b.produce(&kgo.Record{Topic: "t", Timestamp: time.UnixMilli(1000)})
	h := newHost(t).open(b.settings("g", "t"))
	h.untilRows(1)
	b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Err: kerr.UnknownServerError, Count: -1})
	answerFetches(b, 0, -1, func(resp *kmsg.FetchResponse) error {
		rec := kmsg.Record{Length: 6}
		resp.Topics[0].Partitions[0].RecordBatches = sealed(kmsg.RecordBatch{Magic: 2, NumRecords: 1, FirstTimestamp: 2000, MaxTimestamp: 2000, Records: rec.AppendTo(nil)})
		return nil
	})
	b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.UnknownTopicOrPartition, Count: 1})
	h.until("a gap", func() bool { return len(h.gaps) > 0 })
	if g := h.gaps[0]; g.Available != 0 || !strings.Contains(g.Reason, "created anew") {
		t.Errorf("gap %+v, want all of the log to be new", g)
	}
}

func TestOnlyAnotherIDIsCalledAnotherTopic(t *testing.T) {
	for ids, want := range map[[2]byte]string{{0, 1}: "given the topic an id", {1, 0}: "no longer give", {1, 2}: "created again"} {
		said := new(linesOf)
		r := &reader{log: slog.New(slog.NewTextHandler(said, nil))}
		if r.logNewID("t", [16]byte{ids[0]}, [16]byte{ids[1]}); !said.has(want) {
			t.Errorf("%v: the log lacks %q", ids, want)
		}
	}
}

func TestOffsetsOfATopicThatLostItsIDAreNotCalledAnothers(t *testing.T) {
	said := new(linesOf)
	r := &reader{set: &Settings{}, log: slog.New(slog.NewTextHandler(said, nil))}
	if r.logForeign(sdk.Stream{Topic: "t"}, committedOffset{meta: metadata{Incarnation: "i"}}); !said.has("no longer give") {
		t.Error("the log does not say that the id is gone")
	}
}
