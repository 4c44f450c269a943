package source

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/file-source/charset"
)

const (
	asCSV    = `,"format":"csv"`
	asBare   = asCSV + `,"header":false`
	asNDJSON = `,"format":"ndjson"`
)

// savings are the ways in which a text may lie in a file.
func savings(t *testing.T, text string) map[string]string {
	wide := func(order unicode.Endianness) string {
		s, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text)
		must(t, err)
		return s
	}
	return map[string]string{
		"plain": text, "gzip": gz(t, text), "behind NULs": strings.Repeat("\x00", 5000) + text,
		"utf-16le": wide(unicode.LittleEndian), "utf-16be": wide(unicode.BigEndian),
	}
}

func TestCarriageReturns(t *testing.T) {
	long := strings.Repeat("x", 20000)
	rows, each := strings.Repeat("1,a\r", 1500), strings.Repeat("|1,a", 1500)[1:]
	for name, c := range map[string]struct{ settings, text, want string }{
		"Macintosh":          {asCSV, "id,x\r1,a\r2,b", "1,a|2,b"},
		"one record":         {asCSV, "id,x\r1,a", "1,a"},
		"a final newline":    {asCSV, "id,x\r1,a\r2,b\n", "1,a|2,b"},
		"a leading newline":  {asCSV, "\nid,x\r1,a\r", "1,a"},
		"mixed":              {asCSV, "id,x\r1,a\n2,b\r\n3,c\r", "1,a|2,b|3,c"},
		"quoted line ends":   {asCSV, "\"i\nd\",x\r\"a\r\nb\",1\r2,c\r", "\"a\r\nb\",1|2,c"},
		"empty first column": {asCSV, ",x\r,a\r,b", ",a|,b"},
		"ragged":             {asCSV, "id,x\r1\r2,b\r", "1|2,b"},
		"a wide header":      {asCSV, "id," + long + "\r1,a\r", "1,a"},
		"a title":            {asCSV + `,"skip_lines":1`, "\"Report\rid,x\r1,a\r", "1,a"},
		"no header":          {asBare, "1,a\r2,b\r", "1,a|2,b"},
		"JSON":               {asNDJSON, "{}\r\r[1]\r2\n", "{}|[1]|2"},
		"long JSON":          {asNDJSON, `"` + long + "\"\r{}", `"` + long + `"|{}`},

		"ragged, then a newline":        {asCSV, "id,x,y\r1,a\r\n", "1,a"},
		"a title, then a newline":       {asCSV + `,"skip_lines":1`, "Report\rid,x,y\r" + rows + "\n", each},
		"an empty cell, then a newline": {asCSV, "id,x\r,a\r2,b\n", ",a|2,b"},
		"no header, then a newline":     {asBare, rows + "\n", each},
		"two lines to each newline":     {asCSV, "id,x\r1,a\n2,b\r3,c\n", "1,a|2,b|3,c"},
		"below sep":                     {asCSV, "sep=,\r\nid,x\r" + rows, each},
		"below a title's newline":       {asCSV + `,"skip_lines":1`, "Report\nid,x\r1,a", "1,a"},
		"JSON below a remark":           {asNDJSON, "# log\r{}\r[]\r", "# log|{}|[]"},
		"no header, eight lines":        {asBare, "1\r2\r3\r4\r5\r6\r7\r8\n", "1|2|3|4|5|6|7|8"},
		"one column":                    {asCSV, "id\r1\n2\n", "1|2"},
		"a title, and early newlines":   {asCSV + `,"skip_lines":1`, "Report\rid,x\n0,a\n" + rows, "0,a|" + each},
		"by the setting":                {`,"line_end":"cr"`, "a\rb\nc", "a|b|c"},

		"kept by the setting":     {asBare + `,"line_end":"lf"`, "1,a\rb,c", "1,a\rb,c"},
		"kept in a name":          {asCSV, "id,unit\rprice,n\n1,2,3\n4,a\rb,6\n", "1,2,3|4,a\rb,6"},
		"kept in a field":         {asCSV, "id,x\n1,a\rb\n", "1,a\rb"},
		"kept after a quoted one": {asCSV, "\"i\rd\",x\n1,a\rb\n", "1,a\rb"},
		"kept after two":          {asCSV, "id,x\r\r\n1,a\rb\n", "1,a\rb"},
		"kept when pasted":        {asCSV, "id,x\r,y\n1,a\r,b\n", "1,a\r,b"},
		"kept in a title":         {asCSV + `,"skip_lines":1`, "Report\rMay\r2026\nid,x\n1,a\rb\n", "1,a\rb"},
		"kept in a first record":  {asBare, "1,a\rb," + long + "\n", "1,a\rb," + long},
		"kept before a newline":   {asNDJSON, "{}\r\n[]\r\n", "{}\r|[]\r"},
		"kept as white space":     {asNDJSON, "[1,\r2]", "[1,\r2]"},
		"kept in text":            {"", "10%\r20%", "10%\r20%"},
	} {
		for saved, bytes := range savings(t, c.text) {
			scene(t, name+"/"+saved, func(t *testing.T, h *host, dir string) {
				h.open(put(t, dir, "a.log", bytes), `,"follow":false`+c.settings).has(strings.Split(c.want, "|")...)
			})
		}
	}
}

func TestFollowingCarriageReturns(t *testing.T) {
	var rows []string
	for i := range 1000 {
		rows = append(rows, fmt.Sprint(i, ",a"))
	}
	scene(t, "a file grows", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "id,x\r"+rows[0]+"\r")
		h.open(dir, logs+asCSV).awaitLog("less than 4 KiB")
		add(t, path, strings.Join(rows[1:], "\r")+"\rla")
		h.has(rows...)
		add(t, path, "st,b\r")
		h.has(append(rows, "last,b")...)
	})
	for header, settings := range map[string]string{"id,x,note\r": asCSV, "": asBare} {
		scene(t, "a late newline changes nothing", func(t *testing.T, h *host, dir string) {
			path := put(t, dir, "a.log", header+strings.Join(rows, "\r")+"\r")
			h.open(dir, logs+settings).has(rows...)
			add(t, path, "b,1\rc,2\nd,3\r")
			h.has(append(rows, "b,1", "c,2", "d,3")...)
		})
	}
	scene(t, "a newline after the header alone is doubted", func(t *testing.T, h *host, dir string) {
		h.open(put(t, dir, "a.log", "id,x\n"+strings.Join(rows, "\r")), asCSV).awaitLog("set line_end")
	})
	scene(t, "a short file is named once", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "id,x\r1,a\r")
		h.open(dir, logs+asCSV).awaitLog("less than 4 KiB")
		add(t, path, "2,b\r")
		put(t, dir, "b.log", "id,x\n3,c\n")
		if h.await("b.log", "3,c"); strings.Count(h.said(), "less than 4 KiB") != 1 {
			t.Error(h.said())
		}
	})
	scene(t, "the end is not the last newline", func(t *testing.T, h *host, dir string) {
		h.open(put(t, dir, "a.log", "1\r2\n3\r"), asNDJSON).until("the end at 6", func() bool {
			return slices.Equal(slices.Collect(maps.Values(h.ends)), []int64{6})
		})
	})
	scene(t, "a short file that comes later is named", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "id,x\n1,a\n")
		h.open(dir, logs+asCSV).until("the end", h.caughtUp)
		put(t, dir, "b.log", "id,x\r1,a\r2,b\n")
		h.awaitLog("less than 4 KiB")
	})
}

func TestUndecodedCRLFIsOneLineEnd(t *testing.T) {
	scene(t, "UTF-16 as bytes", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", savings(t, "x\r\n1\r\n")["utf-16be"])
		h.open(path, asCSV+`,"follow":false,"encoding":"bytes"`).has("\x001\x00\r\x00")
	})
}

func TestCopyWithCarriageReturnsIsNotBare(t *testing.T) {
	l := newLayout(&Settings{Format: "csv", Header: true, Delimiter: ",", Encoding: "utf-8", LineEnd: "auto"})
	for text, want := range map[string]bool{"id,x\n": true, "id,x\r\n": true, "id,x\r1,a\n": false} {
		path := put(t, t.TempDir(), "a.log.1", text)
		info, err := os.Stat(path)
		must(t, err)
		if got := l.isBare(rotation{path: path, seen: seenAs(info)}); got != want {
			t.Errorf("%q is bare: %t", text, got)
		}
	}
}

func TestAppendingKeepsSettledLineEnds(t *testing.T) {
	utf8, _, err := charset.Of(nil, "utf-8")
	must(t, err)
	parts := rapid.SampledFrom([]string{"\r", "\r", "1,a\r", "\n", ",", "a", `"`, "{}", "1", " "})
	rapid.Check(t, func(t *rapid.T) {
		set := rapid.SampledFrom([]Settings{
			{Format: "ndjson"}, {Format: "csv"}, {Format: "csv", Header: true}, {Format: "csv", Header: true, SkipLines: 1},
		}).Draw(t, "settings")
		set.Delimiter, set.LineEnd = ",", "auto"
		text := []byte(strings.Join(rapid.SliceOfN(parts, 20, 60).Draw(t, "text"), ""))
		whole, part := newLayout(&set), newLayout(&set)
		whole.fit(utf8, text)
		for n := range text {
			if part.fit(utf8, text[:n]) && part.cr != whole.cr {
				t.Fatalf("%q settles on cr = %t, but not with %q behind it", text[:n], part.cr, text[n:])
			}
		}
	})
}
