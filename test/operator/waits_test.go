//go:build services

package operator

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/rig"
)

// running starts a host whose table has a record of each partition.
func running(w *world) *rig.Host {
	w.sh("twg status p.hcl", 0)
	h := w.start("run", "p.hcl")
	w.deliver(h)
	return h
}

// deliver adds a record to each partition and waits for both.
func (w *world) deliver(h *rig.Host) {
	want := len(w.sinks[0].values()) + 2
	w.must(w.source.client.ProduceSync(w.t.Context(), kgo.StringRecord("a"), &kgo.Record{Partition: 1, Value: []byte("b")}).FirstErr())
	h.Eventually("two more rows", func() bool { return len(w.sinks[0].values()) == want })
}

func says(h *rig.Host, pattern string) {
	h.Eventually(pattern, func() bool { return regexp.MustCompile(pattern).MatchString(h.Said()) })
}

func loudLines(log string) []string {
	return regexp.MustCompile(`.*(level=WARN|level=ERROR|FATAL).*`).FindAllString(log, -1)
}

func TestALockIsNamedEverywhere(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.append("p.hcl", "admin {\nlisten = \"unix:admin.sock\"\n}\n")
	h := running(w)
	w.sql("set application_name = 'migration'; begin; lock table raw")
	w.source.add("c")
	says(h, `level=INFO msg=waiting pipeline=p part="sink s0" reason=.*migration`)
	says(h, `\np: 2 records.*sink s0 waits: .*migration`)
	h.Eventually("a host that is not ready", func() bool {
		return regexp.MustCompile(`NOT READY \(waiting.*sink s0 waits: .*migration`).MatchString(w.sh("twg top --once p.hcl", 0))
	})
	w.sql("commit")
	says(h, `msg="no longer waiting" pipeline=p part="sink s0"`)
}

func TestAKilledPluginIsOneShortLine(t *testing.T) {
	t.Parallel()
	for _, plugin := range []string{"file-source", "postgres"} {
		t.Run(plugin, func(t *testing.T) {
			w := newWorld(t, from(logFile, table))
			w.source.add("a")
			h := w.start("run", "p.hcl")
			says(h, "log/0=2")
			w.must(syscall.Kill(h.Plugins(plugin)[0], syscall.SIGKILL))
			w.source.add("b")
			h.Eventually("the next row", func() bool { return w.sinks[0].holds() == "a b" })
			h.Stop()
			if loud := loudLines(h.Said()); len(loud) != 1 || len(loud[0]) > 200 || !strings.Contains(loud[0], "killed by signal 9") {
				t.Error(h.Said())
			}
		})
	}
}

// The new owner of a stream ends the connection that wrote it. If that is the only one,
// the first host notices at once, and otherwise when it gets the stream back.
func TestASecondHostComesAndGoesCalmly(t *testing.T) {
	t.Parallel()
	for _, connections := range []string{"1", "2"} {
		t.Run(connections, func(t *testing.T) {
			w := newWorld(t, from(topic, table))
			w.sh(`sed -i 's/^dsn/connections = `+connections+`\n&/' p.hcl`, 0)
			first := running(w)
			second := w.start("run", "p.hcl")
			second.Eventually("a stream for each host", func() (shared bool) {
				w.must(w.sinks[0].conn.QueryRow(t.Context(), "select count(distinct owner) = 2 from streams").Scan(&shared))
				return shared
			})
			w.deliver(first)
			second.Stop()
			w.deliver(first)
			first.Stop()
			if log := first.Said(); len(loudLines(log)) > 0 || strings.Count(log, "taken over") != 1 {
				t.Error(log)
			}
		})
	}
}

func TestARunWithABrokenSecondaryLeavesNoLease(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]setup{"postgres": from(logFile, table, jsonLines), "parquet": from(logFile, lake, jsonLines)} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, s)
			w.source.add("a", "b")
			w.sh(`twg skip --stream "it's \$a.log/0" --position 2 --yes p.hcl`, 0) // "a" is in raw only
			w.must(os.Mkdir(filepath.Join(w.dir, "out.jsonl"), 0o700))
			h := w.start("run", "p.hcl")
			says(h, `recovery failed.*rebuild \[0,2\)`)
			h.Stop()
			if out := w.sh("twg status p.hcl", 0, " open "); strings.Contains(out, " claimed ") {
				t.Error(out)
			}
		})
	}
}

func TestAShortRunAwaitsASecondaryThatIsStarting(t *testing.T) {
	w := newWorld(t, from(logFile, table, table))
	w.source.add("a")
	w.sh(catchUp+` && sed -i '1a role = "ingest"' p.hcl`, 0)
	lock, err := w.sinks[1].conn.Begin(t.Context())
	w.must(err)
	_, err = lock.Exec(t.Context(), "lock table layout") // read before a session opens
	w.must(err)

	w.source.add("b")
	h := w.start("run", "--until-caught-up", "p.hcl")
	says(h, "the stop waits for a secondary")
	w.must(lock.Rollback(t.Context()))
	h.Wait()
	w.want("a b")
}
