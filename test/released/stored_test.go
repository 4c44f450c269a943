package released

import (
	"fmt"
	"reflect"
	"strings"
	"syscall"
	"testing"

	"github.com/twg-io/twg/test/faults/verify"
	"github.com/twg-io/twg/test/rig"
)

// store is where raw and a secondary of its kind are kept.
type store struct {
	plugin    string
	raw, copy string // settings
	rows      func(raw bool) []verify.Row
	settle    func() // waits until what killed programs had begun is done or undone
}

func directories(w *world) store {
	return store{"parquet", `dir = "raw"`, `dir = "copy"`, func(raw bool) []verify.Row {
		return w.lake(map[bool]string{true: "raw", false: "copy"}[raw])
	}, func() {}}
}

// Parquet directories that a release wrote are continued.
func TestParquetDirectory(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		w := newWorld(t)
		r.storedIsContinued(w, directories(w))
	})
}

// stored is a pipeline whose secondary "lake" dies of some records.
const stored = `pipeline "orders" {
  role          = env("ROLE")
  max_ack_delay = "200ms"
  source "kafka-source" {
    config {
      brokers = [%q]
      topics  = ["orders"]
      group   = "twg-orders"
    }
  }
  sink %[2]q "raw" {
    role    = "primary-raw"
    durable = true
    config {
      %[3]s
    }
  }
  sink %[2]q "copy" {
    role   = "secondary"
    buffer = env("BUFFER")
    config {
      %[4]s
    }
  }
  sink "fragile" "lake" {
    role   = "secondary"
    buffer = env("BUFFER")
    config { dir = "lake" }
  }
  recovery {
    window_rows = 50
    lease_ttl   = "2s"
    interval    = "50ms"
  }
}
`

// roomy secondaries get all that comes, shedding ones nothing: it is rebuilt later.
var (
	roomy    = []string{"ROLE=ingest", "BUFFER=32MiB"}
	shedding = []string{"ROLE=ingest", "BUFFER=1B"}
	recovery = []string{"ROLE=recovery", "BUFFER=32MiB"}
	both     = []string{"ROLE=both", "BUFFER=32MiB"}
)

func (r *release) storedIsContinued(w *world, s store) {
	w.t.Helper()
	file := w.file("orders", fmt.Sprintf(stored, w.broker.ListenAddrs()[0], s.plugin, s.raw, s.copy))
	left := r.leave(w, s, file)
	if now := w.status(bin, file); !reflect.DeepEqual(now, left) {
		r.broken(w.t, "what it stored is known", "twg status says\n%+v\nand said\n%+v", now, left)
	}
	w.produce(300)
	r.goesOn(w, "it is continued", both, "run", "--until-caught-up", file)
	if now := w.status(bin, file); len(now.Windows) != 0 || now.lane("lake").SetAside != 2 || now.lane("lake").Missing+now.lane("copy").Missing != 0 {
		r.broken(w.t, "its windows are finished, and what was set aside is known", "%+v", now)
	}
	mended := w.file("mended", strings.Replace(fmt.Sprintf(stored, w.broker.ListenAddrs()[0], s.plugin, s.raw, s.copy), `"fragile"`, `"parquet"`, 1))
	r.goesOn(w, "what was set aside can be had", both, "recover", "--sink", "lake", "--retry-rejected", mended)
	w.same("raw", s.rows(true))
	w.same("copy", s.rows(false))
	w.same("lake", w.lake("lake"))
	if w.t.Failed() {
		r.broken(w.t, "every record that it stored is there once", "see above")
	}
}

// goesOn runs a command of today to its end, which must be a good one.
func (r *release) goesOn(w *world, promise string, env []string, args ...string) {
	w.t.Helper()
	if p := w.start(bin, env, args...); p.End() != 0 {
		r.broken(w.t, "stored data: "+promise, "twg %s: %s", strings.Join(args, " "), p.Said())
		w.t.FailNow()
	}
}

// leave has the release's own programs leave a store with all that one can have:
// holes in the secondaries, windows that are open and one that a host worked on
// that was killed, and records that were set aside.
func (r *release) leave(w *world, s store, file string) status {
	w.t.Helper()
	caughtUp := func(env []string) { w.t.Helper(); w.start(r.bin, env, "run", "--until-caught-up", file).Wait() }
	w.produce(200)
	caughtUp(roomy)
	w.produce(100, "deadly", "deadly")
	caughtUp(shedding)
	h := w.start(r.bin, recovery, "run", file)
	h.Eventually("two records are set aside", func() bool { return w.status(r.bin, file).lane("lake").SetAside == 2 })
	h.KillAll() // or it might close the next hole before anybody looks
	w.produce(3000)
	caughtUp(shedding)
	w.produce(200)
	caughtUp(roomy)
	left := r.killInWindow(w, s, file)
	if l := left.lane("lake"); l.Holes == 0 || l.Missing < 100 || l.SetAside != 2 {
		w.t.Fatalf("release %s has not left what is to be continued: %+v", r.name, left)
	}
	return left
}

// killInWindow kills hosts that recover until one dies with a window of the lake. A host
// may still complete the one that it was seen with, if the sink had answered before it was stopped.
func (r *release) killInWindow(w *world, s store, file string) status {
	w.t.Helper()
	for {
		h := w.start(r.bin, recovery, "run", file)
		h.Eventually("a window in the middle of which a host can be killed", func() bool {
			signal(h, "fragile", syscall.SIGSTOP)
			if w.status(r.bin, file).inWindow("lake") {
				return true
			}
			signal(h, "fragile", syscall.SIGCONT)
			return false
		})
		h.KillAll()
		s.settle()
		if left := w.status(r.bin, file); left.inWindow("lake") {
			return left
		}
	}
}

func signal(h *rig.Host, plugin string, s syscall.Signal) {
	for _, pid := range h.Plugins(plugin) {
		_ = syscall.Kill(pid, s) // it may have ended
	}
}
