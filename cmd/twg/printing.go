package main

import (
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"
	"text/tabwriter"

	"github.com/twg-io/twg/host/contract/preview"
)

// Records, servers' answers and the names of files are other people's text. What is
// printed here cannot drive a terminal.

func writeJSON(a *app, v any) error {
	var text strings.Builder
	enc := json.NewEncoder(&text)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return err
	}
	_, err := io.WriteString(a.stdout, preview.PrintableJSON(text.String()))
	return err
}

var betweenBreaks = regexp.MustCompile(`[^\n\t]+`)

// printableLines keeps the line breaks and tabs of joined errors and of a plugin's last output.
func printableLines(text string) string {
	return betweenBreaks.ReplaceAllStringFunc(text, preview.Printable)
}

// columns is a table with a head.
type columns struct{ w *tabwriter.Writer }

func table(w io.Writer, head ...string) columns {
	t := columns{tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)}
	for i, h := range head {
		head[i] = strings.ToUpper(h)
	}
	t.row(head...)
	return t
}

// row adds a row. The last cell is not padded.
func (t columns) row(cells ...string) {
	for i, c := range cells {
		cells[i] = preview.Printable(c)
	}
	fmt.Fprintln(t.w, "  "+strings.Join(cells, "\t"))
}
