package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/faults/readback"
	"github.com/twg-io/twg/test/faults/verify"
	"github.com/twg-io/twg/test/rig"
)

const topic = "orders"

// world is a broker with topics of one partition, and a directory.
type world struct {
	t      *testing.T
	dir    string
	broker *kfake.Cluster
	client *kgo.Client
	made   int // records
}

func newWorld(t *testing.T) *world {
	t.Helper()
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topic, "clicks", "earthquakes", "payments"))
	must(t, err)
	t.Cleanup(broker.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(broker.ListenAddrs()...), kgo.DefaultProduceTopic(topic))
	must(t, err)
	t.Cleanup(client.Close)
	return &world{t: t, dir: t.TempDir(), broker: broker, client: client}
}

// produce writes n numbered records, after those with the given values.
func (w *world) produce(n int, first ...string) {
	w.t.Helper()
	var records []*kgo.Record
	for _, value := range first {
		records = append(records, kgo.StringRecord(value))
	}
	for range n {
		records = append(records, kgo.StringRecord(fmt.Sprintf("record %d", w.made)))
		w.made++
	}
	must(w.t, w.client.ProduceSync(w.t.Context(), records...).FirstErr())
}

// produceTo writes ten more records to each of the topics, and returns the values
// of all that each has then.
func (w *world) produceTo(topics ...string) (values []string) {
	w.t.Helper()
	for i := range w.made + 10 {
		values = append(values, fmt.Sprintf("record %d", i))
	}
	for _, topic := range topics {
		for _, value := range values[w.made:] {
			must(w.t, w.client.ProduceSync(w.t.Context(), &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr())
		}
	}
	w.made = len(values)
	return values
}

// file writes a pipeline file.
func (w *world) file(name, text string) string {
	w.t.Helper()
	path := filepath.Join(w.dir, name+".hcl")
	must(w.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// start starts a command of one of the programs' directories, with an environment
// for the pipeline file.
func (w *world) start(programs string, env []string, args ...string) *rig.Host {
	w.t.Helper()
	cmd := exec.Command(filepath.Join(programs, "twg"), args...)
	cmd.Dir, cmd.Env = w.dir, append(cmd.Environ(), env...)
	return rig.Start(w.t, cmd)
}

// same wants each record of the topic once among rows, and nothing else.
func (w *world) same(what string, rows []verify.Row) {
	w.t.Helper()
	id, records, err := readback.Topic(w.t.Context(), w.broker.ListenAddrs(), topic)
	must(w.t, err)
	c := verify.NewRows(id, records)
	c.Add(what, rows)
	c.Finish(nil)
	for _, f := range []verify.Findings{c.Lost, c.Duplicated, c.Extra, c.Wrong} {
		for _, line := range f.Lines() {
			w.t.Errorf("%s: %s", what, line)
		}
	}
	if len(records) < w.made || c.Count != len(records) {
		w.t.Errorf("%s: %d rows of %d records", what, c.Count, len(records))
	}
}

// lake are the rows of a directory of Parquet files.
func (w *world) lake(dir string) (out []verify.Row) {
	w.t.Helper()
	paths, err := filepath.Glob(filepath.Join(w.dir, dir, "*.parquet"))
	must(w.t, err)
	for _, path := range paths {
		f, err := readback.Parquet(path)
		must(w.t, err)
		out = append(out, f.Rows...)
	}
	return out
}
