package source

import (
	"strings"
	"testing"
)

func TestAFileThatLooksLikeARotationIsNamedOnce(t *testing.T) {
	for name, c := range map[string]struct{ files, settings, advice string }{ // files in the order in which they are written
		"numbered":              {"a.1.log a.log", namedAs("a.log", "", ""), "to {stem}.*.log"},
		"of two logs":           {"a.json b.json a1.json.gz b1.json.gz", namedAs("*.json", "", ""), "to {stem}*.json"},
		"a wrong setting":       {"a-1.log a.log", namedAs("a.log", "{stem}.*.log", ""), "to {stem}-*.log"},
		"in an old directory":   {"old/a.log.1 a.log", logs, "rotated_dir to old"},
		"in a dated one":        {"a.log 2026-01/a-01-31-2026-1.log.gz", logs, "rotated_dir to * and set rotated_name to {stem}-*.log"},
		"in rotated_dir":        {"old/a.log.1 a.log", rotatedInto("old"), ""},
		"in another directory":  {"shop/a.log.1 a.log", logs, ""},
		"copytruncate":          {"a.log a.1.log a.log", namedAs("a.log", "", ""), "to {stem}.*.log"},
		"zip":                   {"a.log a.1.log.zip", logs, "stopped: set rotated_name to {stem}.*.log"},
		"lz4":                   {"a.log a.log.1.lz4", logs, ""},
		"lzop":                  {"a.log a.log.1.lzo a.log.2.lzo", logs, "with gzip"},
		"lzma":                  {"a.log a.log-20260131.lzma", logs, "with gzip"},
		"lzip, far away":        {"a.log far/a.log.1.lz", rotatedInto("far"), "with gzip"},
		"brotli, known by name": {"a.log a.log.1.br", logs + `,"identity":"name"`, "with gzip"},
		"compress, numbered":    {"a.log a.1.log.Z", logs, "named .gz and set rotated_name to {stem}.*.log"},
		"tar":                   {"a.log a.2026-01-31_10-00.log.tar.gz", logs, "with gzip"},
		"tar, numbered":         {"a.log a.1.log.tar", logs, "named .gz and set rotated_name to {stem}.*.log"},
		"lzma, of a series":     {"a_2026-01-30.log.lzma a_2026-01-31.log", logs, "with gzip"},
		"tar, of a series":      {"a_2026-01-30.log.tar.xz a_2026-01-31.log", logs, "with gzip"},
		"of another series":     {"b_2026-01-30.log.lzma a_2026-01-31.log", logs, ""},
		"a log from Brazil":     {"a.com a.com.br", namedAs("a.com", "", ""), ""},
		"named":                 {"a.1.log a.log", namedAs("a.log", "a.*.log", ""), ""},
		"matching":              {"a.1.log a.log", logs, ""},
		"another log":           {"a.log a-1.log", namedAs("a.log", "", ""), ""},
		"of another log":        {"a.log a-1.log a-1.log.gz", logs, ""},
		"a longer number":       {"a10.log a1.log", namedAs("a1.log", "", ""), ""},
		"of a series":           {"a-2026-01-31.1.log.gz a-2026-01-31.log", logs, ""},
		"an export":             {"a-1.csv a.csv", namedAs("a.csv", "", "") + `,"format":"csv"`, ""},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			for file := range strings.FieldsSeq(c.files) {
				put(t, dir, file, file+"\n")
				nextTick(t)
			}
			h.open(dir, c.settings)
			elapse(3 * schemesEvery)
			if strings.Count(h.said(), "looks like a rotation") != min(1, len(c.advice)) || !contains(h.said(), c.advice) {
				t.Errorf("want the advice %q:\n%s", c.advice, h.said())
			}
		})
	}
}

func TestACopyWithAnUnknownNameIsNamedWhileRunning(t *testing.T) {
	scene(t, "after the truncation", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "first\n")
		h.open(dir, namedAs("a.log", "", "")).has("first")
		put(t, dir, "a.1.log", "first\n")
		put(t, dir, "a.log", "new\n")
		if elapse(2 * schemesEvery); !contains(h.said(), "to {stem}.*.log") {
			t.Errorf("no advice:\n%s", h.said())
		}
	})
}
