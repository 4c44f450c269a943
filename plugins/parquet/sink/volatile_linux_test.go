package sink

import (
	"bytes"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
)

func TestAGateInMemoryIsWarnedOfOnce(t *testing.T) {
	defer slog.SetDefault(slog.New(slog.NewTextHandler(os.Stderr, nil)))
	for name, c := range map[string]struct {
		sink     *Sink
		role     sdk.Role
		warnings int
	}{
		"gate":           {sinkInMemory(t), sdk.RoleGating, 1},
		"secondary":      {sinkInMemory(t), sdk.RoleSecondary, 0},
		"gate elsewhere": {newSink(t, disk.NewMem(), ""), sdk.RoleGating, 0},
	} {
		var said bytes.Buffer
		slog.SetDefault(slog.New(slog.NewTextHandler(&said, nil)))
		for id := range uint64(2) {
			w, err := c.sink.Open(t.Context(), sdk.Session{ID: id + 1, Role: c.role, Report: func(sdk.Receipt) {}, Fail: func(error) {}})
			if err != nil {
				t.Fatal(err)
			}
			w.(*writer).Abort()
		}
		if strings.Count(said.String(), "lost at a reboot") != c.warnings {
			t.Errorf("%s: said %q", name, &said)
		}
	}
}

func sinkInMemory(t *testing.T) *Sink {
	dir, err := os.MkdirTemp("/dev/shm", "twg-test-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	s := New()
	configure(t, s, dir, "")
	return s
}
