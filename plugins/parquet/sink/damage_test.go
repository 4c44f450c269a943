package sink

import (
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
)

func hearLog(t *testing.T) *strings.Builder {
	var said strings.Builder
	t.Cleanup(func() { slog.SetDefault(slog.New(slog.NewTextHandler(os.Stderr, nil))) })
	slog.SetDefault(slog.New(slog.NewTextHandler(&said, nil)))
	return &said
}

func TestAStartWarnsOfDamagedTables(t *testing.T) {
	said := hearLog(t)
	w := world{t, disk.NewMem(), true}
	w.start().fill(0, 6, 12, 18)
	files := w.names("a")
	w.mem.Delete("a/" + files[1])
	if w.start().fill(18, 24); said.Len() > 0 {
		t.Fatalf("retention is no damage: %s", said)
	}
	w.mem.Put("a/"+files[2], nil)
	w.mem.Put("a/"+files[3], []byte("PAR1"))
	w.start().fill(24, 30)
	if log := said.String(); !strings.Contains(log, "files=2") || !strings.Contains(log, files[3]) {
		t.Errorf("want 2 files, and the name %s: %s", files[3], log)
	}
}
