package preview

import (
	"fmt"
	"strings"

	"github.com/rivo/uniseg"
)

// Text is the report for a terminal of that width.
func (r *Report) Text(width int) string {
	var b strings.Builder
	width = max(width, cellWidth)
	for _, t := range r.Tables {
		t.write(&b, width)
	}
	for _, g := range r.Refusals {
		g.write(&b, width)
	}
	for _, note := range r.Notes {
		wrap(&b, width, "", note)
	}
	fmt.Fprintf(&b, "%s: %d clean, %d refused, %d filtered. Nothing was written.\n", count(r.Records, "record"), r.Clean, r.Refused, r.Filtered)
	return b.String()
}

func (t Table) write(b *strings.Builder, width int) {
	shown := ""
	if len(t.Rows) < t.Count {
		shown = fmt.Sprintf(", %d shown", len(t.Rows))
	}
	fmt.Fprintf(b, "Contract %q: %s%s\n\n", t.Contract, count(t.Count, "row"), shown)
	if len(t.Rows) > 0 {
		t.writeGrid(b, width)
	}
}

func (g *Refusal) write(b *strings.Builder, width int) {
	why := strings.TrimSuffix(fmt.Sprintf("%s, %s", g.Reason, Printable(g.Rule)), ", ")
	fmt.Fprintf(b, "Refused by %q (%s): %s\n", g.Contract, why, count(g.Count, "record"))
	for _, e := range g.Examples {
		wrap(b, width, "  ", e.Record+": "+e.Detail)
		fmt.Fprintf(b, "    %s\n", Clip(e.Value, width-4))
	}
	b.WriteByte('\n')
}

func wrap(b *strings.Builder, width int, indent, text string) {
	line := indent
	for i, word := range strings.Split(Printable(text), " ") {
		if i > 0 && uniseg.StringWidth(line+word) > width {
			b.WriteString(strings.TrimRight(line, " ") + "\n")
			line = indent + "  "
		}
		line += word + " "
	}
	b.WriteString(strings.TrimRight(line, " ") + "\n")
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
