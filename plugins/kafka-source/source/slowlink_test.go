package source

import (
	"crypto/rand"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// narrow is a listener whose connections send a large response in a hundred parts.
type narrow struct {
	net.Listener
	takes time.Duration
}

func (n narrow) Accept() (net.Conn, error) {
	conn, err := n.Listener.Accept()
	return narrowConn{conn, n.takes}, err
}

type narrowConn struct {
	net.Conn
	takes time.Duration
}

func (c narrowConn) Write(p []byte) (int, error) {
	if len(p) < 10_000 {
		return c.Conn.Write(p)
	}
	tick := time.NewTicker(c.takes / 100)
	defer tick.Stop()
	for part := range slices.Chunk(p, len(p)/100) {
		<-tick.C
		if _, err := c.Conn.Write(part); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func TestAFetchMayTakeLongerThanTheClientAllows(t *testing.T) {
	t.Parallel()
	slow := newDoor(t)
	slow.Listener = narrow{slow.Listener, 11 * time.Second}
	b := newBroker(t, behind(slow), kfake.SeedTopics(1, "t"))
	noise := make([]byte, 50_000)
	rand.Read(noise)
	b.produce(&kgo.Record{Topic: "t", Value: noise})
	newHost(t).open(b.settings("g", "t")).untilRows(1)
}

func TestMetadataMayTakeLongerThanAnAttempt(t *testing.T) {
	t.Parallel()
	slow := newDoor(t)
	slow.Listener = narrow{slow.Listener, metadataAttempt * 11 / 10}
	b := newBroker(t, behind(slow), kfake.SeedTopics(1, "t"), kfake.SeedTopics(1000, "other"))
	set := b.settings("")
	set.TopicPattern, set.Partitions = "t", []string{"0"}
	newHost(t).open(set).toldLast(there("t"))
}
