package sink

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
)

// A log that has failed stays open beside the next, so descriptors that grew with the
// tables would make a passing error a lasting one.
func TestDescriptorsDoNotGrowWithTables(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	dir := t.TempDir()
	a := w.startWith(appending+`,"table":"{topic}"`, contractA)
	a.dial = func(string, bool) (disk.Dir, error) { return disk.Default(dir, false) }
	const tables = 50
	for i := range tables {
		w.must(a.put(contractA, sdk.Stream{Topic: fmt.Sprint("t", i)}, 0, i))
	}
	if n := descriptorsIn(dir); n >= tables {
		t.Errorf("%d descriptors for %d tables", n, tables)
	}
}

func descriptorsIn(dir string) (n int) {
	for _, fd := range got(os.ReadDir("/proc/self/fd")) {
		if target, _ := os.Readlink("/proc/self/fd/" + fd.Name()); strings.HasPrefix(target, dir) {
			n++
		}
	}
	return n
}
