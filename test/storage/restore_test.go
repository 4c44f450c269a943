//go:build services

package storage

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/test/services/kafka"
)

// A broker that is started twice from one backup gives both logs the same leader epoch.
func TestBrokerRestoredFromABackup(t *testing.T) {
	t.Parallel()
	c := startBrokers(t, kafka.Config{Brokers: 1, Settings: map[string]string{"log.index.size.max.bytes": "65536"}})
	node, backup := c.Node(0), filepath.Join(t.TempDir(), "backup")
	p := newTopic(t, c.Addrs(), "orders")
	p.produce("old", 100)
	p.whileStopped(node, func() error { return os.CopyFS(backup, os.DirFS(node.DataDir())) })
	p.produce("lost", 50)
	stores := map[string]store{"early": directory(filepath.Join(t.TempDir(), "lake")), "late": newDatabase(t)}
	var incarnation string
	for group, s := range stores {
		h := run(t, p.as(group), s, nil)
		h.untilCommitted(150)
		incarnation = h.pipe.Status().Streams[0].Stream.Incarnation
		h.stop()
	}

	p.whileStopped(node, func() error {
		return errors.Join(os.RemoveAll(node.DataDir()), os.CopyFS(node.DataDir(), os.DirFS(backup)))
	})
	p.produce("new", 30)
	run(t, p.as("late"), stores["late"], nil).wantHaltAtTheCut()
	early := run(t, p.as("early"), stores["early"], goOn)
	early.untilCommitted(130)
	p.produce("new", 50) // now the log reaches the stored position
	run(t, p.as("late"), stores["late"], nil).wantHaltAtTheCut()
	run(t, p.as("late"), stores["late"], goOn).untilCommitted(180)
	early.untilCommitted(180)
	for _, s := range stores {
		want(t, s, incarnation, 0, append(words("old", 100), words("lost", 50)...)...)
		want(t, s, incarnation+"~1", 100, words("new", 80)...)
	}
}

func (p *topic) whileStopped(node *kafka.Node, do func() error) {
	if err := errors.Join(node.Stop(p.t.Context()), do(), node.Start(p.t.Context())); err != nil {
		p.t.Fatal(err)
	}
	p.connect(p.brokers)
	p.untilLeader(1)
}
