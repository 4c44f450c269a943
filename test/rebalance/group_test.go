//go:build services

package rebalance

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/postgres"
)

// group is a filled topic, a database, and the programs that move one into the other.
type group struct {
	t                  *testing.T
	bin, broker, topic string
	adm                *kadm.Client
	pg                 *postgres.Server
}

func newGroup(t *testing.T, bin string, brokers []string) *group {
	g := &group{t: t, bin: bin, broker: brokers[0], topic: filepath.Base(t.Name())}
	g.adm = fill(t, brokers, g.topic)
	var err error
	g.pg, err = postgres.Start(t.Context(), postgres.Config{})
	g.must(err)
	t.Cleanup(func() { g.pg.Close() })
	return g
}

func (g *group) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatal(err)
	}
}

const pipelineFile = `
admin { listen = "unix:%s" }
pipeline "p" {
  source "kafka-source" {
    config {
      brokers            = [%q]
      topics             = [%q]
      group              = "g-%[3]s"
      session_timeout    = "10s"
      heartbeat_interval = "200ms"
      %s
    }
  }
  sink "postgres" "raw" {
    durable = true
    config {
      dsn   = %q
      table = "raw"
    }
  }
}
`

type member struct {
	*rig.Host
	socket string
}

func (g *group) join(setting string, flags ...string) member {
	dir, err := os.MkdirTemp("", "twg") // t.TempDir may be too long for a socket
	g.must(err)
	g.t.Cleanup(func() { os.RemoveAll(dir) })
	file, socket := filepath.Join(dir, "p.hcl"), filepath.Join(dir, "admin")
	g.must(os.WriteFile(file, fmt.Appendf(nil, pipelineFile, socket, g.broker, g.topic, setting, g.pg.DSN("")), 0o600))
	return member{rig.Run(g.t, g.bin, append(flags, file)...), socket}
}

// joinIdle adds a member that takes its share and commits nothing.
func (g *group) joinIdle() (leave func()) {
	client, err := kgo.NewClient(kgo.SeedBrokers(g.broker), kgo.ConsumerGroup("g-"+g.topic), kgo.ConsumeTopics(g.topic),
		kgo.Balancers(kgo.RangeBalancer()), kgo.DisableAutoCommit())
	g.must(err)
	g.t.Cleanup(client.Close)
	return client.LeaveGroup
}

// produce appends a record to the first partition.
func (g *group) produce() {
	client, err := kgo.NewClient(kgo.SeedBrokers(g.broker), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	g.must(err)
	defer client.Close()
	g.must(client.ProduceSync(g.t.Context(), &kgo.Record{Topic: g.topic, Value: []byte("more")}).FirstErr())
}

func (g *group) caughtUp() bool {
	listed, err := g.adm.ListEndOffsets(g.t.Context(), g.topic)
	if err != nil || listed.Error() != nil || len(listed[g.topic]) != partitions {
		return false
	}
	ends := map[int32]int64{}
	listed.Each(func(o kadm.ListedOffset) { ends[o.Partition] = o.Offset })
	return committed(g.t, g.adm, g.topic, ends)
}

func (g *group) wantRows(want int) {
	g.t.Helper()
	conn, err := pgx.Connect(g.t.Context(), g.pg.DSN(""))
	g.must(err)
	defer conn.Close(g.t.Context())
	var got int
	if g.must(conn.QueryRow(g.t.Context(), "select count(*) from raw").Scan(&got)); got != want {
		g.t.Errorf("%d rows, want %d", got, want)
	}
}

// streams counts those in the host's status; -1 if it does not answer.
func (m member) streams() int {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", m.socket)
	}}}
	resp, err := client.Get("http://twg/status")
	if err != nil {
		return -1
	}
	defer resp.Body.Close()
	var status struct {
		Pipelines []struct{ Streams []struct{} }
	}
	if json.NewDecoder(resp.Body).Decode(&status) != nil || len(status.Pipelines) == 0 {
		return -1
	}
	return len(status.Pipelines[0].Streams)
}

func (m member) untilStreams(n int) {
	m.Eventually(fmt.Sprint(n, " streams"), func() bool { return m.streams() == n })
}
