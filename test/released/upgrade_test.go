package released

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twg-io/twg/test/faults/verify"
	"github.com/twg-io/twg/test/rig"
)

// mix is a host with plugins, each of a release or of today.
type mix struct {
	*release
	promise       string
	host, plugins string
}

// upgrade leads from the release to today through each mix of the two. Each goes on
// with what the one before has stored.
func (r *release) upgrade() []mix {
	return []mix{
		{r, "its own programs run (the test is wrong)", r.bin, r.bin},
		{r, "its plugins work with today's host", bin, r.bin},
		{r, "today's plugins work with its host", r.bin, bin},
		{r, "its pipeline files run", bin, bin},
	}
}

func (m mix) start(w *world, env []string, args ...string) *rig.Host {
	w.t.Helper()
	return w.start(m.host, env, append([]string{"--plugin-dir", m.plugins, "run"}, args...)...)
}

// catchUp runs a pipeline file until all is delivered.
func (m mix) catchUp(w *world, file string, env ...string) {
	w.t.Helper()
	if h := m.start(w, env, "--until-caught-up", file); h.End() != 0 {
		m.broken(w.t, m.promise, "%s: %s", filepath.Base(file), h.Said())
		w.t.FailNow()
	}
}

// holds wants rows to have these values, each once.
func (m mix) holds(w *world, rows []verify.Row, want []string) {
	w.t.Helper()
	var got []string
	for _, row := range rows {
		got = append(got, string(row.Value))
	}
	slices.Sort(got)
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		m.broken(w.t, m.promise, "the sink has %q, want %q", got, want)
		w.t.FailNow()
	}
}

// example copies one of the release's pipeline files, with the test's own addresses
// and paths in place of those that it names.
func (r *release) example(w *world, name string, oldnew ...string) string {
	w.t.Helper()
	text, err := os.ReadFile(filepath.Join(r.tree, "examples", "hcl", name+".hcl"))
	must(w.t, err)
	broker := w.broker.ListenAddrs()[0]
	oldnew = append(oldnew, "127.0.0.1:9092", broker, "127.0.0.1:9093", broker, "127.0.0.1:9464", "unix:admin.sock")
	return w.file(name, strings.NewReplacer(oldnew...).Replace(string(text)))
}
