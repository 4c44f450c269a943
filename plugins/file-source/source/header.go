package source

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/file-source/split"
	"github.com/twg-io/twg/sdk/frame"
)

// splitterAt finds a line at the top of a file. In those that are skipped, quotes
// mean nothing.
func (l *layout) splitterAt(line int) split.Splitter {
	if line < l.set.SkipLines {
		return l.charset.Splitter(split.Lines{CR: l.cr})
	}
	return l.split
}

// counts is false for what may stand above a header, such as the line that
// names the delimiter for Excel.
func (l *layout) counts(line int, r split.Record) bool {
	return line >= l.set.SkipLines && !r.Skip && !l.namesDelimiter(r)
}

func (l *layout) namesDelimiter(r split.Record) bool {
	return string(r.Value) == "sep="+l.set.Delimiter
}

// begin takes the header record of a file.
func (l *layout) begin(header []byte) error {
	header = slices.Clone(bytes.TrimPrefix(header, bom))
	l.headers = []frame.Header{{Name: "columns", Value: header}}
	if err := l.setColumns(l.csv.Fields(nil, header)); err != nil {
		return err
	}
	l.key = -1
	for i, name := range l.columns {
		if name == l.set.Key {
			l.key = i
		}
	}
	if l.set.Key == "" || l.key >= 0 {
		return nil
	}
	if l.key = l.keyInOtherSpelling(); l.key < 0 {
		return fmt.Errorf("there is no column %q, which the setting key names, in the header %.200q; %s", l.set.Key, header, l.advice(header))
	}
	return nil
}

func (l *layout) setColumns(fields [][]byte) error {
	l.columns, l.taken = nil, map[string]bool{}
	for _, f := range fields {
		name := string(bytes.Runes(f)) // as JSON has it
		if l.set.CSVAs == "json" && name != "" && l.taken[name] {
			return fmt.Errorf("there are two columns %q, which csv_as = json cannot tell apart; rename one, or set encoding if the file is not UTF-8", name)
		}
		l.columns, l.taken[name] = append(l.columns, string(f)), true
	}
	for i := range l.columns {
		l.columns[i] = l.columnName(i)
	}
	return nil
}

// columnName makes a name up for a column that has none, unlike any in the header.
func (l *layout) columnName(i int) string {
	if i < len(l.columns) && l.columns[i] != "" {
		return l.columns[i]
	}
	name := fmt.Sprintf("column_%d", i+1)
	for l.taken[name] {
		name += "_"
	}
	return name
}

// keyInOtherSpelling is the one column that has the key's name but for case and
// spaces around it, or -1.
func (l *layout) keyInOtherSpelling() int {
	alike := func(name string) bool { return strings.EqualFold(strings.TrimSpace(name), l.set.Key) }
	i := slices.IndexFunc(l.columns, alike)
	if slices.ContainsFunc(l.columns[i+1:], alike) {
		return -1
	}
	return i
}

// otherDelimiter is the one that a record of a single field seems to have.
func (l *layout) otherDelimiter(record []byte) (string, bool) {
	for _, d := range []byte(";\t,|") {
		if len(l.csv.Fields(nil, record)) == 1 && len(split.CSV{Delimiter: d}.Fields(nil, record)) > 1 {
			return string(d), true
		}
	}
	return "", false
}

// advice says what to do about a header that is not as expected.
func (l *layout) advice(header []byte) string {
	if l.hasCR(header) {
		return strayCR
	}
	if d, ok := l.otherDelimiter(header); ok {
		return fmt.Sprintf("it seems to need delimiter = %q", d)
	}
	return "if the header stands further down, set skip_lines"
}
