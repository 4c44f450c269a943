package cases

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
)

func (w *world) lakeFile(more, position string) string {
	return w.fileWith(more, position, fmt.Sprintf("sink \"parquet\" \"lake\" {\n config { dir = %q }\n}", w.dir))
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
