package source

import (
	"strings"
	"testing"
)

func TestHeadersOfSpreadsheets(t *testing.T) {
	for name, c := range map[string]struct{ above, settings string }{
		"upper case": {"ID,x\n", ""},
		"spaces":     {" id ,x\n", ""},
		"sep":        {"sep=,\r\nid,x\r\n", ""},
		"a title":    {"\"Report\n\nid,x\n", `,"skip_lines":1`},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			path := put(t, dir, "a.log", c.above+"1,a\n")
			h.open(dir, logs+`,"format":"csv","key":"id"`+c.settings).has("1,a")
			add(t, path, "2,b\n")
			h.has("1,a", "2,b")
			if h.awaitKeys("a.log", "1", "2"); h.said() != "" {
				t.Error(h.said())
			}
		})
	}
}

func TestLikelyMisreadsAreNamed(t *testing.T) {
	for text, c := range map[string]struct{ format, cause string }{
		"id;x\n1;a\n":         {"csv", "need delimiter"},
		"id\tx\n1\ta\n":       {"csv", "need delimiter"},
		"sep=;\nid;x\n1;a\n":  {"csv", "need delimiter"},
		"x,id\ra\nb,2\n":      {"csv", "carriage returns"},
		"Report\nid,x\n1,a\n": {"csv", "skip_lines"},
		"[\n{},\n{}\n]\n":     {"ndjson", "not JSON"},
		"one\rtwo\r":          {"text", "carriage returns"},
	} {
		scene(t, c.format, func(t *testing.T, h *host, dir string) {
			h.open(put(t, dir, "a", text), `,"follow":false,"format":"`+c.format+`"`).until("the end", h.caughtUp)
			if strings.Count(h.said(), c.cause) != 1 {
				t.Errorf("%q: %s", text, h.said())
			}
			if c.format == "csv" {
				newHost(t).open(dir, `,"format":"csv","key":"id"`).haltsWith(c.cause)
			}
		})
	}
}
