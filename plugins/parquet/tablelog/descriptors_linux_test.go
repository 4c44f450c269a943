package tablelog

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
)

// A log that has failed stays open beside the next, so descriptors that grew with the
// tables would make a passing error a lasting one.
func TestFoldersKeepDescriptorsAsFarAsTheLimitAllows(t *testing.T) {
	for limit, want := range map[uint64]int{64: 8, 1024: 102} { // with _log and _refused
		t.Run(fmt.Sprint(limit), func(t *testing.T) {
			limitFiles(t, limit)
			dir := t.TempDir()
			openFolders(t, dir, 100)
			if n := descriptorsBelow(t, dir); n != want {
				t.Errorf("%d descriptors, want %d", n, want)
			}
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func limitFiles(t *testing.T, n uint64) {
	var was syscall.Rlimit
	must(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &was))
	must(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: n, Max: was.Max}))
	t.Cleanup(func() { must(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &was)) })
}

func openFolders(t *testing.T, dir string, n int) {
	root, err := disk.Default(dir, false)
	must(t, err)
	l, err := Open(t.Context(), root)
	must(t, err)
	t.Cleanup(func() { l.Close(); root.Close() })
	for i := range n {
		folder, err := l.Folder(fmt.Sprint("t", i))
		must(t, err)
		must(t, folder.Dir.Sync())
	}
}

func descriptorsBelow(t *testing.T, dir string) (n int) {
	all, err := os.ReadDir("/proc/self/fd")
	must(t, err)
	for _, fd := range all {
		if target, _ := os.Readlink("/proc/self/fd/" + fd.Name()); strings.HasPrefix(target, dir+"/") {
			n++
		}
	}
	return n
}
