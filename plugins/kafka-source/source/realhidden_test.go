//go:build services

package source

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/plugins/kafka-source/login"
)

// guest is a host whose user has no permission for its topic yet.
type guest struct {
	*host
	b     *broker
	topic string
	set   Settings
}

func newGuest(t *testing.T, b *broker, addr string) *guest {
	g, file := &guest{host: newHost(t), b: b, topic: name(t)}, filepath.Join(t.TempDir(), "token")
	writeFile(t, file, unsignedToken("alice", time.Hour))
	b.create(1, g.topic, nil)
	g.set, g.brokersGo = b.settings("", g.topic), true
	g.set.Brokers, g.set.StartupTimeout, g.set.SASL = []string{addr}, time.Hour, &login.SASL{Mechanism: "oauthbearer", TokenFile: file}
	g.set.Partitions, g.set.RetryTimeout = []string{"0"}, deletedAfter
	return g
}

func (g *guest) allow() {
	if _, err := g.b.admin.CreateACLs(g.t.Context(), may(kadm.OpRead).Topics(g.topic)); err != nil {
		g.t.Fatal(err)
	}
}

func (g *guest) untilDenied() { g.toldLast(absent(g.topic, kerr.TopicAuthorizationFailed)) }

// readsAcrossDenial calls meanwhile between the loss of the permission and its return.
func (g *guest) readsAcrossDenial(meanwhile func()) {
	g.allow()
	g.open(g.set).until("a run", func() bool { return len(g.ends) == 1 })
	if _, err := g.b.admin.DeleteACLs(g.t.Context(), may(kadm.OpRead).Topics(g.topic)); err != nil {
		g.t.Fatal(err)
	}
	g.untilDenied()
	g.b.poll("the run's end", func() bool { return len(g.live()) == 0 })
	meanwhile()
	g.b.fill(g.topic, 0, 0, 5)
	g.allow()
	g.untilRows(5)
}

func missesAHiddenMatch(g *guest) {
	g.set.Topics, g.set.TopicPattern = nil, g.topic
	g.readsAcrossDenial(func() { g.toldLast(g.set.noMatch()) })
}

func givesUpAHiddenName(g *guest) { g.readsAcrossDenial(g.untilDenied) }

func readsWhatCameBeforeTheGrant(g *guest) {
	g.b.produce(&kgo.Record{Topic: g.topic, Timestamp: time.Now().Add(-time.Minute)})
	g.set.Start = "latest"
	g.open(g.set)
	g.untilDenied()
	g.b.produce(&kgo.Record{Topic: g.topic})
	g.allow()
	if g.untilAt(g.topic, 0, 2); g.count() != 1 {
		g.t.Errorf("%d rows, want the one that came after the start", g.count())
	}
}
