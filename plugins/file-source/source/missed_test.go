package source

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestRotatedTwiceWhileNotRunning(t *testing.T) {
	for name, c := range map[string]struct {
		first, middle, text, want string
		warns                     bool
	}{
		"numbered":              {"a.log.2", "a.log.1", "middle\n", "middle", false},
		"dated":                 {"a.log-20260130", "a.log-20260131", "middle\n", "middle", false},
		"the first is gone":     {"elsewhere", "a.log.1", "middle\n", "", true},
		"compressed":            {"a.log.2", "a.log.1.gz", gz(t, "middle\n"), "", true},
		"a copy of the first":   {"a.log.2", "a.log.1", "one\n", "", true},
		"a copy of the new log": {"a.log.1", "a.log.old", "new\n", "", true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			h.close()
			move(t, dir, "a.log", c.first)
			put(t, dir, "a.log.3", "from before the first start\n")
			middle := put(t, dir, c.middle, c.text)
			put(t, dir, "a.log", "new\n")
			for i, name := range []string{"a.log.3", c.first, c.middle} {
				must(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Unix(int64(i+1), 0)))
			}
			for range 2 {
				h.open(dir, logs).has(strings.Fields("one new " + c.want)...)
				h.close()
			}
			if said := h.said(); contains(said, "WARN") != c.warns || contains(said, middle) != c.warns {
				t.Errorf("want a warning: %t\n%s", c.warns, said)
			}
		})
	}
}
