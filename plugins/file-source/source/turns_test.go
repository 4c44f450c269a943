package source

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/twg-io/twg/sdk/frame"
)

// shortLines are n lines that take 8 bytes each.
func shortLines(prefix string, n int) (lines []string) {
	for i := range n {
		lines = append(lines, fmt.Sprintf("%s%06d", prefix, i))
	}
	return lines
}

func textOf(lines []string) string { return strings.Join(lines, "\n") + "\n" }

func (h *host) turnsOf(bytes int64) *host {
	h.tune = func(s *Source) { s.quantum = bytes }
	return h
}

func TestAQuietLogWaitsOneTurnOfEachBacklog(t *testing.T) {
	scene(t, "behind three", func(t *testing.T, h *host, dir string) {
		lines := []string{"news"}
		for _, name := range []string{"a", "b", "c"} {
			put(t, dir, name+".log", textOf(shortLines(name, 100)))
			lines = append(lines, shortLines(name, 100)...)
		}
		h.grant(0)
		h.turnsOf(80).open(dir, logs+`,"readers":1`)
		elapse(2 * time.Second)
		put(t, dir, "quiet.log", "news\n")
		elapse(2 * time.Second)
		h.grant(1 << 40)
		h.has(lines...)
		if at := slices.Index(h.arrived, "news"); at != 30 {
			t.Errorf("it came behind %d lines, want 30", at)
		}
	})
}

func TestAFileThatIsReadOnceIsKeptOpenToItsEnd(t *testing.T) {
	scene(t, "deleted meanwhile", func(t *testing.T, h *host, dir string) {
		lines := shortLines("a", 100)
		path := put(t, dir, "a.log", textOf(lines))
		h.grant(0)
		h.turnsOf(80).open(dir, logs+`,"follow":false`)
		elapse(2 * time.Second)
		add(t, path, "too late\n")
		must(t, os.Remove(path))
		h.grant(1 << 40)
		h.has(lines...)
	})
}

// Each turn reads the mark and the header anew. So does the rest of a file, from its copy.
func TestTurnsDoNotShowInTheRecords(t *testing.T) {
	const rows = "1,\"a \"\"b\"\"\r\nc\"\r\n\r\n2,é\r\n3,\"\"\"\"\r\n"
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("id,v\r\n" + rows)
	must(t, err)
	for name, c := range map[string]struct{ settings, text string }{
		"csv":           {`,"format":"csv","key":"v"`, "\ufeffid,v\r\n" + rows},
		"under a title": {`,"format":"csv","csv_as":"json","skip_lines":1`, "a title\nid,v\n" + rows},
		"utf-16":        {`,"format":"csv","csv_as":"json"`, wide},
		"ndjson":        {`,"format":"ndjson","key":"id"`, "{\"id\":1}\n\n \n{\"id\":2}\n{\"id\":3}\n"},
		"behind NULs":   {"", "\x00\x00\x00one\n\nthree\n"},
	} {
		scene(t, name, func(t *testing.T, whole *host, dir string) {
			path := put(t, dir, "a.log", c.text)
			want := whole.open(dir, logs+c.settings).settledRows()
			if got := newHost(t).turnsOf(1).open(dir, logs+c.settings).settledRows(); len(want) != 3 || !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v\nwant three: %+v", got, want)
			}
			cut := newHost(t).turnsOf(1)
			cut.grant(1) // for one batch
			cut.open(dir, logs+c.settings).settledRows()
			put(t, dir, "a.log.1", c.text)
			must(t, os.Truncate(path, 0))
			cut.grant(1 << 40)
			if got := cut.settledRows(); !reflect.DeepEqual(got, want) {
				t.Errorf("with a copy: got %+v\nwant %+v", got, want)
			}
		})
	}
}

// settledRows lets a few looks pass. There must be one stream at most.
func (h *host) settledRows() (rows []frame.Record) {
	elapse(3 * time.Second)
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, k := range h.store {
		rows = append(rows, k.rows...)
	}
	return rows
}
