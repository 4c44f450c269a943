package source

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// TestLeaderless: a partition that is seen in the middle of an election is
// looked at again soon, not after metadata_max_age.
func TestLeaderless(t *testing.T) {
	id := [16]byte{1}
	stream := sdk.Stream{Topic: "t", Incarnation: incarnation(id)}
	for name, c := range map[string]struct {
		topics map[string]topicInfo
		want   time.Duration
	}{
		"led":      {map[string]topicInfo{"t": {id, map[int32]leader{0: {3, 7}}}}, time.Minute},
		"election": {map[string]topicInfo{"t": {id, map[int32]leader{0: {-1, 7}}}}, leaderEvery},
		"no topic": {nil, leaderEvery},
	} {
		t.Run(name, func(t *testing.T) {
			r := &reader{set: &Settings{MetadataMaxAge: time.Minute}, table: newTable(), cluster: &cluster{topics: c.topics}, metadataWanted: make(chan struct{}, 1)}
			r.table.assign(map[string][]int32{"t": {0}})
			r.table.announce(partition{"t", 0}, 1, stream, id, 1)
			if err := r.Start(t.Context(), []sdk.Start{{Stream: stream, Run: 1}}); err != nil {
				t.Fatal(err)
			}
			if d := r.metadataAge(); d != c.want {
				t.Errorf("looked at again after %v, want %v", d, c.want)
			}
			if woken := len(r.metadataWanted) > 0; woken != (c.want == leaderEvery) {
				t.Errorf("the start has cut the present wait short: %v", woken)
			}
		})
	}
}

func TestResolveLeavesOutPartitionsWithoutALeader(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.create(2, "t", nil)
	b.fill("t", 1, 0, 10)
	h := newHost(t)
	h.start = false
	h.open(b.settings("g", "t"))
	h.until("the streams", func() bool { return len(h.assigned) == 2 })
	queries := make([]sdk.Query, 2)
	for _, a := range h.assigned {
		queries[a.Stream.Partition] = sdk.Query{Stream: a.Stream, At: sdk.StartLatest}
	}
	b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "t", Partitions: []int32{0}, Err: kerr.OffsetNotAvailable, Count: -1})

	got, err := h.reader.Resolve(t.Context(), queries)
	if want := []sdk.Resolved{{Stream: queries[1].Stream, Position: 10}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("resolved %v (%v), want %v", got, err, want)
	}
	if _, err := h.reader.Resolve(t.Context(), queries[:1]); sdk.KindOf(err) != sdk.KindRetryable || !errors.Is(err, kerr.OffsetNotAvailable) {
		t.Errorf("the other one alone: %v, want the broker's reason", err)
	}
}
