package cases

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func (w *world) lakeFile(more, position string) string {
	return w.fileWith(more, position, fmt.Sprintf("sink \"parquet\" \"lake\" {\n config { dir = %q }\n}", w.dir))
}

// The host stopped before it had read anything. It must not take the next start for the first.
func TestRetentionPastAFirstStartAtZero(t *testing.T) {
	t.Parallel()
	for name, position := range map[string]string{"group": fmt.Sprintf("group = %q", group), "named": partitionZero} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			mustCatchUp(t, w.lakeFile("", position))
			w.produce(numbered(10)...)
			if err := w.broker.DeleteRecords(topic, 0, 4); err != nil {
				t.Fatal(err)
			}
			if code, said := catchUp(t, w.lakeFile("", position)); code != 1 || !strings.Contains(said, "cannot be read at position 0") {
				t.Errorf("exit code %d\n%s", code, said)
			}
			said := mustCatchUp(t, w.lakeFile(`on_gap = "continue"`, position))
			if !strings.Contains(said, "ALARM: positions [0,4)") || !strings.Contains(said, "orders: 6 records") {
				t.Errorf("no alarm, or not the rest:\n%s", said)
			}
		})
	}
}

func TestNothingIsMissingAfterAFirstStartAtZero(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	file := w.lakeFile("", partitionZero+"\nstart = \"latest\"")
	mustCatchUp(t, file)
	w.produce(numbered(10)...)
	mustCatchUp(t, file)
	out, err := exec.Command(filepath.Join(bin, "twg"), "--plugin-dir", bin, "status", "--json", file).Output()
	type raw struct{ Held, Holes, Missing int64 }
	var status struct {
		Pipelines []struct{ Streams []struct{ Raw raw } }
	}
	if err != nil || json.Unmarshal(out, &status) != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if got := status.Pipelines[0].Streams[0].Raw; got != (raw{Held: 10}) {
		t.Errorf("raw: %+v", got)
	}
}
