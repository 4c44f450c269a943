package source

import (
	"net/netip"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

func TestAnotherClusterAtTheAddressIsNamed(t *testing.T) {
	first := newBroker(t)
	first.create(1, "t", nil)
	first.fill("t", 0, 0, 5)
	h, log := newHost(t), new(linesOf)
	h.extraLog = log
	h.open(first.settings("g", "t")).untilRows(5)
	first.untilCommitted("g", "t", 0, 5)
	if log.has("another cluster") {
		t.Error("the first cluster was called another")
	}
	port := int(netip.MustParseAddrPort(first.ListenAddrs()[0]).Port())
	first.Cluster.Close()
	newBroker(t, kfake.ClusterID("second"), kfake.Ports(port), kfake.SeedTopics(1, "t")).fill("t", 0, 0, 3)
	h.untilRows(8)
	if !log.has("old_cluster=testcluster cluster=second") {
		t.Error("the two clusters were not named")
	}
}
