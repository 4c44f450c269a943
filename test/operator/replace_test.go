//go:build services

package operator

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// sender has a host of its own take each call's values, without resume.
func sender(w *world) source {
	path := filepath.Join(w.dir, "s")
	return source{
		block: fmt.Sprintf("accept_loss = [\"socket-source\"]\nsource \"socket-source\" {\nconfig {\ncluster = \"c\"\nstream = \"s\"\nlisten = \"unix:%s\"\n}\n}", path),
		add: func(values ...string) {
			h := w.start("run", "p.hcl")
			h.Eventually("the socket", func() bool { return sendLines(path, values) == nil })
			h.Stop()
		}}
}

func sendLines(path string, values []string) error {
	conn, err := net.Dial("unix", path)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = fmt.Fprintln(conn, strings.Join(values, "\n"))
	return err
}

func (w *world) edit(old, text string) {
	path := filepath.Join(w.dir, "p.hcl")
	file, err := os.ReadFile(path)
	w.must(err)
	w.must(os.WriteFile(path, []byte(strings.Replace(string(file), old, text, 1)), 0o600))
}

func (w *world) replaceRaw() {
	next := table(w)
	w.edit(w.sinks[0].config, next.config)
	w.sinks[0] = next
}

func TestASocketKeepsItsNumbersWhenRawIsReplaced(t *testing.T) {
	w := newWorld(t, from(sender, table, lake))
	w.source.add("a", "b")
	w.sh(catchUp, 0)
	w.replaceRaw()
	w.source.add("c", "d", "e")
	w.sh(catchUp, 0)
	if raw, lake := w.sinks[0].holds(), w.sinks[1].holds(); raw != "c d e" || lake != "a b c d e" {
		t.Errorf("raw holds %q and the lake %q", raw, lake)
	}
}

func TestAResetStreamKeepsItsNameWhenRawIsReplaced(t *testing.T) {
	w := newWorld(t, from(topic, table, lake))
	w.source.add("a", "b", "c")
	w.expire(1)
	w.sh("twg reset --stream orders --yes p.hcl && twg reset --stream orders --yes p.hcl && "+catchUp, 0)
	w.replaceRaw()
	w.sh(catchUp, 0, "restored or replaced")
	w.want("b c")
	w.source.add("d")
	w.edit(`group = "g"`, `group = "without-offsets"`)
	w.sh(catchUp, 0)
	w.want("b c d")
}

func TestANewRawRepeatsNothingFromBeforeAResetToTheEnd(t *testing.T) {
	w := newWorld(t, from(topic, table, lake))
	w.source.add("a", "b")
	w.sh(catchUp+" && twg reset --stream orders --start latest --yes p.hcl", 0)
	w.source.add("c")
	w.sh(catchUp, 0)
	w.replaceRaw()
	w.sh(catchUp, 0, "secondaries get twice")
	if raw, lake := w.sinks[0].holds(), w.sinks[1].holds(); raw != "a b c" || lake != "a b c c" {
		t.Errorf("raw holds %q and the lake %q", raw, lake)
	}
}

func prunedWorld(t *testing.T) *world {
	w := newWorld(t, from(topic, table, lake))
	w.source.add("a", "b", "c")
	w.sh(catchUp+" && twg raw prune --below 2 p.hcl", 0, "Deleted 2 rows")
	return w
}

func TestADryPruneRecordsNoLoss(t *testing.T) {
	w := prunedWorld(t)
	w.sh("mv lake away && mkdir lake && twg raw prune --below 3 --dry-run p.hcl", 0, "no longer holds 3 positions", "Would delete 0 rows")
	w.sh("twg status p.hcl", 0, "Nothing is missing")
}

func TestWhatASecondaryGetsBackIsNoLongerLost(t *testing.T) {
	w := prunedWorld(t)
	w.sh("mv lake away && twg recover --sink s1 p.hcl", 1, "LOST: 2 positions")
	w.sh("twg recover --sink s1 p.hcl", 1, "LOST: 2 positions")
	w.sh("rm -r lake && mv away lake && twg recover --sink s1 p.hcl && twg status p.hcl", 0, "Nothing is missing")
}

func TestWhatAnUpsertPassedOverStaysLost(t *testing.T) {
	w := newTypedWorld(t, "upsert", true)
	w.write("ingest.hcl", 0, `role = "ingest"`)
	w.source.add(order(1, 1), order(2, 2))
	w.sh("twg run --until-caught-up ingest.hcl && twg raw prune --below 1 --even-if-missing p.hcl", 0)
	w.sh("twg recover --sink db p.hcl", 1, "LOST: 1 position")
	w.edit(`"upsert"`, `"append"`)
	w.sh("twg recover --sink db p.hcl", 1, "LOST: 1 position")
}

func TestADirectoryThatGatedSaysWhyItIsNoSecondary(t *testing.T) {
	w := newWorld(t, from(topic, lake))
	w.sh(catchUp, 0)
	w.edit(`sink "parquet" "s0" {`, "recovery {\nlease_ttl = \"1s\"\n}\nsink \"postgres\" \"raw\" {\nrole = \"primary-raw\"\ndurable = true\nconfig {\n"+
		table(w).config+"\n}\n}\nsink \"parquet\" \"s0\" {\nrole = \"secondary\"\nattempts = 1")
	w.source.add("a")
	w.sh("exec "+catchUp+" 2>log", 1)
	w.sh("grep 'give this sink a new dir' log", 0, "refused again and again", "refusing rebuilt records")
	w.sh("exec twg recover --sink s0 p.hcl", 1, "give this sink a new dir")
}
