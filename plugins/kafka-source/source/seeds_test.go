package source

import (
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/twg-io/twg/sdk"
)

// silentAddresses take connections and never answer, as a frozen broker does.
func silentAddresses(t *testing.T, n int) (addresses []string) {
	for range n {
		addresses = append(addresses, newDoor(t).Addr().String())
	}
	return addresses
}

// A client that went through these seeds in turn would need minutes.
func TestSilentSeedsHoldUpNoStart(t *testing.T) {
	t.Parallel()
	b := filled(t)
	named := b.settings("", "t")
	named.Partitions = []string{"0"}
	for _, set := range []Settings{b.settings("g", "t"), named} {
		set.Brokers = slices.Insert(silentAddresses(t, 40), 20, set.Brokers...)
		h := newHost(t).open(set)
		h.untilRows(10)
		h.untilSeeds(b, 1)
	}
}

// A load balancer may take one connection and then no more.
func TestOneAnswerOfASeedIsEnough(t *testing.T) {
	t.Parallel()
	b, balancer := filled(t), newDoor(t)
	far, err := net.Dial("tcp", b.brokers()[0])
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	go func() {
		if near, err := balancer.Accept(); err == nil {
			defer near.Close()
			go func() { _, _ = io.Copy(near, far) }()
			_, _ = io.Copy(far, near)
		}
	}()
	set := b.settings("g", "t")
	set.Brokers, set.MetadataMaxAge = []string{balancer.Addr().String()}, time.Hour
	newHost(t).open(set).untilRows(10)
}

func TestSeedsAreAddedAndDropped(t *testing.T) {
	t.Parallel()
	other := newDoor(t)
	b := filled(t, kfake.NumBrokers(2), behind(newDoor(t), other))
	h := newHost(t).open(b.settings("g", "t"))
	h.untilRows(10)
	h.untilSeeds(b, 2)
	other.hangUp()
	if err := b.RemoveNode(1); err != nil {
		t.Fatal(err)
	}
	h.untilSeeds(b, 1)
}

func (h *host) untilSeeds(b *broker, n int) {
	b.poll(fmt.Sprint(n, " seeds"), func() bool { return len(h.reader.(*reader).client.SeedBrokers()) == n })
}

// The only seed in use goes away with every broker that it has named.
func TestClusterComesBackAtAnotherSeed(t *testing.T) {
	t.Parallel()
	dir, later := t.TempDir(), newDoor(t)
	b := filled(t, kfake.DataDir(dir))
	set := b.settings("", "t")
	set.Partitions, set.MetadataMaxAge = []string{"0"}, time.Hour
	set.Brokers = append(set.Brokers, later.Addr().String())
	h := newHost(t).open(set)
	h.untilRows(10)
	b.Cluster.Close()
	newBroker(t, kfake.DataDir(dir), behind(later)).fill("t", 0, 10, 5)
	h.untilRows(15)
}

func TestCallsBeforeAnyBrokerAnswers(t *testing.T) {
	t.Parallel()
	h := newHost(t).open((&broker{addrs: silentAddresses(t, 1)}).settings("g", "t"))
	s := sdk.Stream{Topic: "t"}
	if _, err := h.reader.Resolve(t.Context(), []sdk.Query{{Stream: s, At: sdk.StartLatest}}); err == nil {
		t.Error("a stream that was never offered is resolved")
	}
	if errs := h.reader.Commit(t.Context(), []sdk.Mark{{Stream: s, Run: 1}}); len(errs) != 1 || errs[0] == nil {
		t.Errorf("the commit of an unknown run: %v", errs)
	}
}
