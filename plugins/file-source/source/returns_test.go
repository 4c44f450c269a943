package source

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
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

		"kept in a field":         {asCSV, "id,x\n1,a\rb\n", "1,a\rb"},
		"kept after a quoted one": {asCSV, "\"i\rd\",x\n1,a\rb\n", "1,a\rb"},
		"kept after two":          {asCSV, "id,x\r\r\n1,a\rb\n", "1,a\rb"},
		"kept when pasted":        {asCSV, "id,x\r,y\n1,a\r,b\n", "1,a\r,b"},
		"kept in a title":         {asCSV + `,"skip_lines":1`, "Report\rMay\nid,x\n1,a\rb\n", "1,a\rb"},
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
	scene(t, "a short file that comes later is named", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "id,x\n1,a\n")
		h.open(dir, logs+asCSV).until("the end", h.caughtUp)
		put(t, dir, "b.log", "id,x\r1,a\r2,b\n")
		h.awaitLog("less than 4 KiB")
	})
}
