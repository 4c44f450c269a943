//go:build services

package source

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// A run that began during a revoke would end without the host being told.
func TestRealStartDuringRevoke(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"classic", "consumer", "range"} {
		t.Run(protocol, func(t *testing.T) {
			t.Parallel()
			b, topic, one := realBroker(t), name(t), newHost(t)
			b.create(2, topic, nil)
			b.fill(topic, 0, 0, 1)
			b.fill(topic, 1, 0, 1)
			answers := make(chan error, 10)
			one.onRevoking = func(runs []uint64) {
				rows := one.got()
				if i := slices.IndexFunc(rows, func(r row) bool { return r.run == runs[0] }); i >= 0 {
					answers <- one.startAt(rows[i].stream, newRun(), 1)
				}
			}
			one.open(b.member(protocol, topic)).untilRows(2)
			two := newHost(t).open(b.member(protocol, topic))
			two.until("a stream", func() bool { return len(two.assigned) > 0 })
			if err := <-answers; sdk.KindOf(err) != sdk.KindFenced {
				t.Errorf("start during the revoke: %v, want it fenced", err)
			}
			two.close()
			b.fill(topic, 0, 1, 1)
			b.fill(topic, 1, 1, 1)
			one.untilAt(topic, 0, 2)
			one.untilAt(topic, 1, 2)
		})
	}
}

// A member may learn of its eviction only as it joins, and then get the same partition.
func TestRealEvictedMemberGoesOnWhereAnotherStopped(t *testing.T) {
	t.Parallel()
	for kind, instance := range map[string]string{"dynamic": "", "static": "one"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			b, topic, h := realBroker(t), name(t), newHost(t)
			b.create(1, topic, nil)
			b.fill(topic, 0, 0, 10)
			set := b.member("classic", topic)
			set.SessionTimeout, set.Heartbeat, set.InstanceID, h.start, h.commit = 5*time.Minute, time.Minute, instance, false, false
			h.open(set).until("a stream", func() bool { return len(h.assigned) == 1 })
			r, old := h.reader.(*reader), sdk.Mark{Stream: h.assigned[0].Stream, Run: newRun(), Next: 3}
			if err := h.startAt(old.Stream, old.Run, 0); err != nil {
				t.Fatal(err)
			}
			r.client.ForceRebalance() // an ordinary one costs nothing
			b.poll("the next generation", func() bool { _, n := r.client.GroupMetadata(); return n > 1 })
			b.poll("a commit", func() bool { return r.Commit(t.Context(), []sdk.Mark{old}) == nil })

			stallBeforeJoining(r, func() {
				evict(t, r)
				b.commitAs(set.Group, topic, 8, "")
			})
			h.until("the stream, at the other's position", func() bool {
				return slices.Equal(h.lost, []uint64{old.Run}) && len(h.assigned) == 2 && h.assigned[1].Committed == 8
			})
			h.wantOnlyLastTenure(old.Stream)
		})
	}
}

// wantOnlyLastTenure commits as a fenced host does, in runs that were never started.
func (h *host) wantOnlyLastTenure(s sdk.Stream) {
	h.t.Helper()
	for i, want := range []bool{true, false} {
		errs := h.reader.Commit(h.t.Context(), []sdk.Mark{{Stream: s, Run: newRun(), Next: 5, Tenure: h.assigned[i].Tenure}})
		if fenced := errs != nil && sdk.KindOf(errs[0]) == sdk.KindFenced; fenced != want {
			h.t.Errorf("a commit under assignment %d: %v, want fenced: %t", i, errs, want)
		}
	}
}

// The group keeps a static member that is late for a rebalance, but not its partitions.
func TestRealStaticMemberThatMissedARebalance(t *testing.T) {
	t.Parallel()
	b, topic, late := realBroker(t), name(t), newHost(t)
	b.create(1, topic, nil)
	set := b.member("classic", topic)
	set.RebalanceTimeout = 5 * time.Second
	static := set
	static.SessionTimeout, static.Heartbeat, static.InstanceID, late.start = 20*time.Minute, 5*time.Minute, "late", false
	late.open(static).until("a stream", func() bool { return len(late.assigned) == 1 })

	other := newHost(t)
	other.start = false
	r, old := late.reader.(*reader), late.assigned[0]
	r.announcing.Lock() // it cannot give the stream up yet
	letGo := sync.OnceFunc(r.announcing.Unlock)
	defer letGo()
	_, before := r.client.GroupMetadata()
	stallBeforeJoining(r, func() {
		b.poll("a rebalance", other.open(set).reader.(*reader).joined.Load)
		other.close()
	})
	b.poll("its return", func() bool { _, n := r.client.GroupMetadata(); return n > before })
	if r.Commit(t.Context(), []sdk.Mark{{Stream: old.Stream, Run: newRun(), Tenure: old.Tenure}}) == nil {
		t.Error("an old position was committed under the new generation")
	}
	letGo()
	late.until("the stream anew", func() bool { return len(late.assigned) == 2 })
	late.wantOnlyLastTenure(old.Stream)
}

// stallBeforeJoining holds a member, which looks at its table then, between its last heartbeat and a join.
func stallBeforeJoining(r *reader, meanwhile func()) {
	r.table.mu.Lock()
	defer r.table.mu.Unlock()
	r.client.ForceRebalance()
	meanwhile()
}

func evict(t *testing.T, r *reader) {
	t.Helper()
	member, _ := r.client.GroupMetadata()
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.Members = r.set.Group, []kmsg.LeaveGroupRequestMember{{MemberID: member}}
	if _, err := req.RequestWith(t.Context(), r.client); err != nil {
		t.Fatal(err)
	}
}
