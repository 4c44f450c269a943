package sample

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk/frame"
)

// headRows is how many rows may lie above the records.
const headRows = 100

// row is a record of CSV.
type row struct {
	span
	fields int
	// filled counts the fields that are not blank; last is the number of the last of them.
	filled, last   int
	numbers, years int
}

func (f *file) splitCSV() error {
	text := string(f.wholeLines())
	delimiter := guessDelimiter(text)
	rows := readRows(text, delimiter, f.options.Records+headRows)
	if width, _ := commonest(rows, func(r row) int { return r.fields }); len(rows) == 0 || width < 2 && f.options.Format != spec.CSV {
		return errors.New("this looks like neither JSON nor CSV; if it is CSV with one column, add --format csv")
	}
	f.Delimiter = string(delimiter)
	if delimiter != ',' {
		f.note("file-source needs delimiter = %q.", f.Delimiter)
	}
	at := findHeader(rows)
	f.noteHeader(rows[at], at)
	if at+1 < len(rows) && rows[at].lacksLastName(rows[at+1].last) {
		f.note("Line %d was taken for the header, but its last name is empty. If it is a title, remove it from the sample.", f.lineAt(rows[at].from))
	}
	f.addRows(rows[at], rows[at+1:])
	return nil
}

func (f *file) noteHeader(header row, rowsAbove int) {
	line := f.lineAt(header.from)
	if rowsAbove > 0 {
		f.note("Line %d was taken for the header. file-source needs skip_lines = %d.", line, line-1)
	}
	if header.numbers > 0 {
		f.note("Line %d was taken for the header, but it has numbers. If it is a record, put a line of names above it.", line)
	}
}

func (f *file) addRows(header row, rows []row) {
	columns := frame.Header{Name: value.CSVHeader, Value: f.text[header.from:header.to]}
	noRecord := func(r row) bool { return r.filled == 0 || bytes.Equal(f.text[r.from:r.to], columns.Value) }
	if i := slices.IndexFunc(rows, noRecord); i >= 0 {
		f.note("Rows that are empty or repeat the header were left out, first line %d. file-source delivers them.", f.lineAt(rows[i].from))
	}
	for _, r := range slices.DeleteFunc(rows, noRecord) {
		f.add(r.span, columns)
	}
}

// findHeader passes over titles and remarks, which are narrower than the table.
func findHeader(rows []row) int {
	width, _ := commonest(rows, func(r row) int { return r.last })
	fields, _ := commonest(rows, func(r row) int { return r.fields })
	at := max(0, slices.IndexFunc(rows, func(r row) bool { return r.last >= width && 2*r.filled >= width }))
	if width < fields && at+1 < len(rows) && rows[at].isTitleOf(rows[at+1], fields) {
		return at + 1
	}
	if at > 0 && at+1 < len(rows) && rows[at-1].lacksLastName(width) && rows[at].isRecordLike(rows[at+1]) {
		return at - 1
	}
	return at
}

// lacksLastName reports whether r could name every column but the last.
func (r row) lacksLastName(width int) bool {
	return r.fields >= width && r.last == width-1 && r.filled == r.last && r.filled > 1 && r.numbers == 0
}

// isRecordLike goes by numbers, without which a record looks like a header. Years may be names.
func (r row) isRecordLike(next row) bool {
	return r.numbers > 0 && r.numbers >= next.numbers && r.years <= next.years
}

// isTitleOf tells a title from a header where the records are as sparse as it is.
func (r row) isTitleOf(next row, fields int) bool {
	namesAll := next.fields == fields && next.filled == fields && next.numbers == 0
	return namesAll && r.filled < fields && (r.filled == 1 || r.fields < fields)
}

// commonest is the measure that most rows with content have, and their number.
func commonest(rows []row, measure func(row) int) (most, count int) {
	counts := map[int]int{}
	for _, r := range rows {
		if m := measure(r); r.filled > 0 {
			if counts[m]++; counts[m] > count || counts[m] == count && m > most {
				most, count = m, counts[m]
			}
		}
	}
	return most, count
}

// readRows splits as file-source does.
func readRows(text string, delimiter rune, most int) (rows []row) {
	for rest := text; rest != "" && len(rows) < most; {
		var fields []string
		from := len(text) - len(rest)
		fields, rest = value.CutRecord(rest, string(delimiter))
		if to := len(strings.TrimRight(text[:len(text)-len(rest)], "\r\n")); to > from {
			rows = append(rows, measure(span{from, to}, fields))
		}
	}
	return rows
}

var (
	number = regexp.MustCompile(`^-?\d[\d.,:/-]*$`)
	year   = regexp.MustCompile(`^(19|20)\d\d\b`)
)

func measure(at span, fields []string) row {
	r := row{span: at, fields: len(fields)}
	for i, field := range fields {
		if strings.TrimSpace(field) != "" {
			r.filled, r.last = r.filled+1, i+1
		}
		if number.MatchString(field) {
			r.numbers++
		}
		if year.MatchString(field) {
			r.years++
		}
	}
	return r
}
