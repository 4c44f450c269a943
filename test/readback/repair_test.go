package readback

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/checkout"
	"github.com/twg-io/twg/test/programs"
	"github.com/twg-io/twg/test/rig"
)

// release builds the plugin whose files need repair, and returns its directory.
func release(t *testing.T) string {
	t.Helper()
	tree, err := checkout.Of(t.Context(), ".", "13e048d")
	must(t, err)
	dir := t.TempDir()
	must(t, programs.Build{Root: tree.Dir}.Into(t.Context(), dir, "plugins/parquet"))
	return dir
}

func repairCommand(args ...string) *exec.Cmd {
	return exec.Command(filepath.Join(bin, "twg"), append([]string{"lake", "repair"}, args...)...)
}

func repairSays(t *testing.T, want string, args ...string) {
	t.Helper()
	if out, err := repairCommand(args...).CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
		t.Fatalf("twg lake repair %s: %v, %q; want %q", args, err, out, want)
	}
}

// upgraded has the release write half of the records, and returns today's writer.
func upgraded(t *testing.T, release, dir string, perFile int) *writer {
	old := startWriter(t, release, dir, "zstd")
	old.deliver(0, half, perFile)
	must(t, old.recordLane(0, 10))
	old.kill()
	return startWriter(t, bin, dir, "zstd")
}

func TestRepairIsKilledBesideAWriter(t *testing.T) {
	const oldFiles, advice = 1 + half/10 + 1, "twg lake repair " // an epoch, rows, a checkpoint
	dir, release := t.TempDir(), release(t)
	w := upgraded(t, release, dir, 10)
	before := footers(t, dir, oldFiles)
	repairSays(t, "would repair 152 of 153 files, and those in _twg", "--dry-run", dir)
	at, killed := half, 0
	for n := uint64(oldFiles); n > 20; n -= 15 {
		if killRepairAt(t, dir, n, func() { w.deliver(at, at+1, 1); at = min(at+1, all-1) }) {
			killed++
		}
		if !reflect.DeepEqual(footers(t, dir, oldFiles), before) {
			t.Fatalf("killed at commit %d: ids, spans, epochs or numbers of rows have changed", n)
		}
	}
	if killed == 0 {
		t.Error("no repair was killed")
	}
	repairSays(t, "repaired", dir)
	repairSays(t, `"repaired": 0`, "--json", dir)
	w.deliver(at, all, all)
	w.checkReplay()
	w.checkLaneGoesOn()

	next, old := startWriter(t, bin, dir, "zstd"), startWriter(t, release, dir, "zstd")
	old.checkReplay()
	if err := old.recordLane(0, 1); sdk.KindOf(err) != sdk.KindFatal {
		t.Errorf("the release begins a second log in _twg: %v", err)
	}
	if !strings.Contains(w.said(), advice+dir) || strings.Contains(next.said(), advice) {
		t.Errorf("log before the repair:\n%s\nand after it:\n%s", w.said(), next.said())
	}
}

// killRepairAt sends kill -9 to a repair once it has replaced commit n, and
// reports whether it was still running.
func killRepairAt(t *testing.T, dir string, n uint64, meanwhile func()) bool {
	path := filepath.Join(dir, dirlog.FileName(n))
	old, err := os.Stat(path)
	must(t, err)
	repair := rig.Start(t, repairCommand(dir))
	for now := old; now.Size() == old.Size(); {
		select {
		case <-repair.Done:
			repair.Wait()
			return false
		default:
		}
		meanwhile()
		now, err = os.Stat(path)
		must(t, err)
	}
	repair.Kill()
	<-repair.Done
	return !repair.Cmd.ProcessState.Exited()
}

// footers reads the first commits, and verifies their checksums.
func footers(t *testing.T, dir string, commits uint64) (out []*footer.Footer) {
	t.Helper()
	for n := range commits {
		b, err := os.ReadFile(filepath.Join(dir, dirlog.FileName(n+1)))
		must(t, err)
		r := bytes.NewReader(b)
		must(t, footer.CheckBody(r, r.Size()))
		f, err := footer.Read(r, r.Size())
		must(t, err)
		out = append(out, f)
	}
	return out
}

func (w *writer) checkReplay() {
	w.t.Helper()
	rows := 0
	_, err := w.store.(sdk.Replayer).Replay(w.t.Context(), sdk.Window{Stream: streams[0], Next: 2 * all}, func(b *sdk.Batch) error {
		rows += b.Frame.NumRecords()
		return nil
	})
	if err != nil || rows != all {
		w.t.Errorf("replayed %d of %d rows: %v", rows, all, err)
	}
}

func (w *writer) checkLaneGoesOn() {
	w.t.Helper()
	must(w.t, w.recordLane(10, 20))
	got, err := w.store.Coverage(w.t.Context(), "copy", streams[:1])
	must(w.t, err)
	if got[0].Set.FirstHole() != 20 {
		w.t.Errorf("the secondary is known to hold %v", got[0].Set.Held())
	}
}
