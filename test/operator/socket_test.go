//go:build services

package operator

import (
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// peer offers its values to each twg that listens, until the test ends.
func peer(w *world) source {
	path := filepath.Join(w.dir, "s")
	return source{
		block: fmt.Sprintf("source \"socket-source\" {\nconfig {\ncluster = \"c\"\nstream = \"s\"\nlisten = \"unix:%s\"\nresume = true\n}\n}", path),
		add: func(values ...string) {
			go func() {
				for ; w.t.Context().Err() == nil; time.Sleep(20 * time.Millisecond) {
					offer(path, values)
				}
			}()
		}}
}

func offer(path string, values []string) {
	conn, err := net.Dial("unix", path)
	if err != nil {
		return
	}
	defer conn.Close()
	var next int
	if _, err := fmt.Fscanf(conn, "RESUME s %d\n", &next); err == nil {
		fmt.Fprintln(conn, strings.Join(append([]string{fmt.Sprint("OK ", next)}, values[next:]...), "\n"))
		_, _ = io.Copy(io.Discard, conn)
	}
}

func TestSkipWhatAPeerSendsAgain(t *testing.T) {
	w := refusing(t, from(peer, table), "a", "bad", "c")
	resend := w.suggested(w.sh(w.suggested(w.sh("twg run p.hcl", 1))+" --yes", 0))
	w.sh(correct("bad", "b")+" && "+resend+" --yes", 0)
	w.sh("twg reset --stream s --yes p.hcl", 2, "cannot read a stream anew")
	w.start("run", "p.hcl").Eventually("all records", func() bool { return w.sinks[0].holds() == "a b c" })
}

func TestAStopRightAfterTheFirstWriteLosesNothing(t *testing.T) {
	w := newWorld(t, from(sender, table))
	const values = "a b c d e f g h i j k l"
	for value := range strings.FieldsSeq(values) {
		w.source.add(value)
	}
	w.want(values)
}
