//go:build services

package source

import (
	"encoding/json"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// killMember runs the source in a process of its own until it has partitions,
// and kills it.
func killMember(t *testing.T, b *broker, set Settings) {
	text, _ := json.Marshal(set)
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), memberEnv+"="+string(text))
	said := new(linesOf)
	cmd.Stdout = said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	b.poll("member", func() bool { return said.has("assigned") })
	cmd.Process.Kill()
	cmd.Wait()
}

func TestRealMembership(t *testing.T) {
	s := together(t)
	defer s.wait()
	prepare := func(t *testing.T, protocol, instance string) (*broker, Settings) {
		b := realBroker(t)
		b.create(1, name(t), nil)
		b.fill(name(t), 0, 0, 5)
		set := b.member(protocol, name(t))
		// Longer than any test waits.
		set.SessionTimeout, set.RebalanceTimeout, set.StartupTimeout, set.InstanceID = 20*time.Minute, 20*time.Minute, time.Hour, instance
		return b, set
	}
	s.run("killed", func(t *testing.T) {
		b, set := prepare(t, "classic", "")
		killMember(t, b, set)
		if w := newHost(t).open(set).untilWaiting("2 members", "killed", "instance_id"); w.Until.IsZero() {
			t.Errorf("%v has no end", w)
		}
	})
	s.run("one instance_id twice", func(t *testing.T) {
		_, set := prepare(t, "classic", "one")
		first := newHost(t)
		first.commit = false
		first.open(set).untilRows(5)
		newHost(t).open(set).untilRows(5)
		_ = first.untilFailure(sdk.KindFatal, "instance_id")
	})
	for _, protocol := range []string{"classic", "consumer"} {
		s.run(protocol+"/static and killed", func(t *testing.T) {
			b, set := prepare(t, protocol, "one")
			killMember(t, b, set)
			h := newHost(t).open(set)
			h.untilRows(5)
			b.untilCommitted(set.Group, name(t), 0, 5)
			h.untilCalm()
		})
		s.run(protocol+"/spare", func(t *testing.T) {
			_, set := prepare(t, protocol, "")
			first := newHost(t).open(set)
			first.untilRows(5)
			spare := newHost(t).open(set)
			spare.untilWaiting("have all partitions")
			first.close()
			spare.untilCalm()
		})
		s.run(protocol+"/new topic", func(t *testing.T) { staticMemberGetsNewTopic(t, realBroker(t), protocol) })
		s.run(protocol+"/pattern", func(t *testing.T) {
			b := realBroker(t)
			set := b.member(protocol, name(t))
			set.Topics = nil
			followsPattern(t, b, set, name(t))
		})
		s.run(protocol+"/fewer partitions", func(t *testing.T) {
			b := realBroker(t)
			survivesShrinking(t, b, b.member(protocol, name(t)))
		})
	}
}

func staticMemberGetsNewTopic(t *testing.T, b *broker, protocol string) {
	set := b.member(protocol, name(t))
	set.Topics, set.InstanceID, set.SessionTimeout = nil, "one", 20*time.Minute
	for _, topic := range []string{name(t) + "1", name(t) + "2"} {
		b.create(1, topic, nil)
		b.fill(topic, 0, 0, 5)
		set.Topics = append(set.Topics, topic)
		h := newHost(t).open(set)
		h.untilAt(topic, 0, 5)
		h.close()
	}
}
