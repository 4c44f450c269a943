package preview

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/rivo/uniseg"

	"github.com/twg-io/twg/sdk"
)

const (
	// cellWidth has room for a UUID, a timestamp and the longest decimal.
	cellWidth = 41
	gutter    = "  "
)

// strip is a column as lines of equal width.
type strip []string

func (s strip) width() int { return uniseg.StringWidth(s[0]) + len(gutter) }

func newStrip(name, kind string, cells []string, alignRight bool) strip {
	lines, width := append(strip{name, kind}, cells...), 0
	for i := range lines {
		lines[i] = Clip(lines[i], cellWidth)
		width = max(width, uniseg.StringWidth(lines[i]))
	}
	for i, line := range lines {
		padding := strings.Repeat(" ", width-uniseg.StringWidth(line))
		if lines[i] = line + padding; alignRight {
			lines[i] = padding + line
		}
	}
	return slices.Insert(lines, 2, strings.Repeat("-", width))
}

// writeGrid continues below with the columns that do not fit beside each other.
func (t Table) writeGrid(b *strings.Builder, width int) {
	numbers := t.rowNumbers()
	panel, used := []strip{numbers}, numbers.width()
	for _, c := range t.Columns {
		s := t.strip(c)
		if len(panel) > 1 && used+s.width()-len(gutter) > width {
			writePanel(b, panel)
			panel, used = []strip{numbers}, numbers.width()
		}
		panel, used = append(panel, s), used+s.width()
	}
	writePanel(b, panel)
}

func writePanel(b *strings.Builder, panel []strip) {
	for i := range panel[0] {
		line := ""
		for _, s := range panel {
			line += s[i] + gutter
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	b.WriteByte('\n')
}

func (t Table) rowNumbers() strip {
	cells := make([]string, len(t.Rows))
	for i, r := range t.Rows {
		if cells[i] = strconv.Itoa(i + 1); r.Delete {
			cells[i] += " delete"
		}
	}
	return newStrip("", "", cells, false)
}

var numeric = []sdk.TypeKind{sdk.TypeInt32, sdk.TypeInt64, sdk.TypeFloat32, sdk.TypeFloat64, sdk.TypeDecimal}

func (t Table) strip(c sdk.Column) strip {
	cells := make([]string, len(t.Rows))
	for i, r := range t.Rows {
		cells[i] = r.cell(c)
	}
	return newStrip(c.Name, c.Type.String(), cells, slices.Contains(numeric, c.Type.Kind))
}

// cell leaves out the quotes of text, unless that could be misread.
func (r Row) cell(c sdk.Column) string {
	var text string
	switch raw := r.Values[c.Name]; {
	case raw == nil:
		return "(unchanged)"
	case r.Delete && string(raw) == "null":
		return ""
	case c.Type.Kind == sdk.TypeJSON || json.Unmarshal(raw, &text) != nil || text == "" || text == "null" || text != strings.TrimSpace(text):
		return string(raw)
	}
	return text
}
