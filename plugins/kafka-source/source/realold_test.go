//go:build services

package source

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/twg-io/twg/plugins/kafka-source/login"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/services/kafka"
)

// TestRealOldCluster has two brokers of Kafka 3.5 that still speak 2.7 to each
// other, with permissions, racks and a listener for tokens.
func TestRealOldCluster(t *testing.T) {
	s := together(t)
	defer s.wait()
	c, err := kafka.Start(t.Context(), kafka.Config{Brokers: 2, OldProtocol: "2.7", Tokens: true, Settings: map[string]string{
		"authorizer.class.name":  "kafka.security.authorizer.AclAuthorizer",
		"super.users":            "User:ANONYMOUS;User:admin",
		"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	for name, test := range map[string]func(*testing.T, *broker){
		"two topics":   func(t *testing.T, b *broker) { readsTwoTopics(t, b, "classic") },
		"time":         startsAtATime,
		"rack":         readsInItsRack,
		"static":       func(t *testing.T, b *broker) { staticMemberGetsNewTopic(t, b, "classic") },
		"credentials":  func(t *testing.T, b *broker) { renewsTokens(t, b, c.Node(0).TokenAddr()) },
		"hidden match": func(t *testing.T, b *broker) { missesAHiddenMatch(newGuest(t, b, c.Node(0).TokenAddr())) },
		"hidden name":  func(t *testing.T, b *broker) { givesUpAHiddenName(newGuest(t, b, c.Node(0).TokenAddr())) },
		"late grant":   func(t *testing.T, b *broker) { readsWhatCameBeforeTheGrant(newGuest(t, b, c.Node(0).TokenAddr())) },
		"permissions":  func(t *testing.T, b *broker) { outlastsMissingPermissions(t, b, c.Node(0).TokenAddr()) },
	} {
		s.run(name, func(t *testing.T) { test(t, connect(t, c.Addrs())) })
	}
}

func readsInItsRack(t *testing.T, b *broker) {
	topic := name(t)
	if err := kafka.CreateTopic(t.Context(), b.client, 2, 2, nil, topic); err != nil {
		t.Fatal(err)
	}
	set := b.settings(topic, topic)
	set.Rack, set.MetadataMaxAge = "rack2", 2*time.Second
	b.fill(topic, 0, 0, 5)
	b.fill(topic, 1, 0, 5)
	h := newHost(t).open(set)
	h.untilRows(10)
	b.poll("fetch from the follower", func() bool {
		return h.reader.(*reader).table.anyRun(func(x *run) bool { return x.fromFollower() && x.route.follower == 2 })
	})
	b.fill(topic, 0, 5, 5)
	b.fill(topic, 1, 5, 5)
	h.untilRows(20)
}

// unsignedToken is a JWT that the brokers' default validator accepts.
func unsignedToken(user string, life time.Duration) string {
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(fmt.Appendf(nil, `{"sub":%q,"exp":%d}`, user, time.Now().Add(life).Unix())) + "."
}

func renewsTokens(t *testing.T, b *broker, addr string) {
	var issued atomic.Int32
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		issued.Add(1)
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":%q,"expires_in":1}`, unsignedToken("admin", time.Minute))
	}))
	t.Cleanup(issuer.Close)
	topic := name(t)
	b.create(1, topic, nil)
	b.fill(topic, 0, 0, 5)
	set := b.settings(topic, topic)
	set.Brokers, set.StartupTimeout = []string{addr}, time.Hour
	set.SASL = &login.SASL{Mechanism: "oauthbearer", TokenURL: issuer.URL, ClientID: "c", ClientSecret: "s", Extensions: map[string]string{"logicalCluster": "lkc-1"}}
	h := newHost(t)
	h.brokersGo = true
	h.open(set).untilRows(5)
	before := issued.Load()
	b.poll("new token", func() bool { return issued.Load() > before })
	b.fill(topic, 0, 5, 5)
	h.untilAt(topic, 0, 10)
}

func may(op kadm.ACLOperation) *kadm.ACLBuilder {
	return kadm.NewACLs().Allow("User:alice").AllowHosts("*").Operations(op).ResourcePatternType(kadm.ACLPatternLiteral)
}

func outlastsMissingPermissions(t *testing.T, b *broker, addr string) {
	topic, file := name(t), filepath.Join(t.TempDir(), "token")
	b.create(1, topic, nil)
	set := b.settings(topic, topic)
	set.Brokers, set.StartupTimeout, set.SASL = []string{addr}, time.Hour, &login.SASL{Mechanism: "oauthbearer", TokenFile: file}
	writeFile(t, file, unsignedToken("alice", -time.Hour))
	expired := newHost(t).open(set)
	_ = expired.untilFailure(sdk.KindFatal, "SASL_AUTHENTICATION_FAILED")
	expired.close()
	writeFile(t, file, unsignedToken("alice", time.Hour)+"\n")

	must := func(_ any, err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	must(b.admin.CreateACLs(t.Context(), may(kadm.OpDescribe).Topics(topic)))
	must(b.admin.CreateACLs(t.Context(), may(kadm.OpRead).Topics(topic).Groups(topic)))
	h := newHost(t)
	h.brokersGo = true
	h.open(set).untilAt(topic, 0, 0)
	end := 0
	for what, acl := range map[string]*kadm.ACLBuilder{"topic": may(kadm.OpRead).Topics(topic), "group": may(kadm.OpRead).Groups(topic)} {
		must(b.admin.DeleteACLs(t.Context(), acl))
		h.untilWaiting("READ on the " + what)
		must(b.admin.CreateACLs(t.Context(), acl))
		h.untilCalm()
		b.fill(topic, 0, end, 5)
		end += 5
		h.untilAt(topic, 0, int64(end))
	}
}
