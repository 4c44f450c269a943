//go:build services

package operator

import (
	"bufio"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestDeletingFromRawNoticesASecondaryThatIsEmptiedMeanwhile(t *testing.T) {
	t.Parallel()
	for name, command := range map[string]string{"prune": "twg raw prune --below 9 p.hcl", "reset": resetAll + " --delete --yes"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, from(logFile, table, table))
			w.source.add("a", "b")
			w.catchUpCalmly()
			w.emptySecondaryOnDelete()
			w.sh(command, 1, `"s1" lost rows`)
		})
	}
}

func (w *world) emptySecondaryOnDelete() {
	var schema string
	w.must(w.sinks[1].conn.QueryRow(w.t.Context(), "select current_schema()").Scan(&schema))
	w.sql(fmt.Sprintf(`create function empty() returns trigger language plpgsql as 'begin truncate %s.raw; return null; end';
		create trigger empty after delete on raw execute function empty()`, schema))
}

func TestResetAsksTheSecondariesAgainAfterItsQuestion(t *testing.T) {
	w := newWorld(t, from(logFile, table, table))
	w.source.add("a", "b")
	w.catchUpCalmly()
	said := w.agreeAfter(func() { w.sqlAt(1, "truncate raw") }, "reset", "--stream=*", "--delete", "p.hcl")
	if raw := w.sinks[0].holds(); raw != "a b" || !strings.Contains(said, `nothing was reset: secondary sink "s1" still lacks`) {
		t.Errorf("raw holds %q after %s", raw, said)
	}
}

// agreeAfter runs a command, answers its question when meanwhile has returned, and returns the rest of its errors.
func (w *world) agreeAfter(meanwhile func(), args ...string) string {
	cmd := exec.CommandContext(w.t.Context(), filepath.Join(bin, "twg"), args...)
	cmd.Dir = w.dir
	answer, err := cmd.StdinPipe()
	w.must(err)
	stderr, err := cmd.StderrPipe()
	w.must(err)
	w.must(cmd.Start())
	defer cmd.Wait()
	said := bufio.NewReader(stderr)
	_, err = said.ReadString('?')
	w.must(err)
	meanwhile()
	fmt.Fprintln(answer, "yes")
	rest, err := io.ReadAll(said)
	w.must(err)
	return string(rest)
}
