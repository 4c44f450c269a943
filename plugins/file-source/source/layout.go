package source

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/twg-io/twg/plugins/file-source/charset"
	"github.com/twg-io/twg/plugins/file-source/split"
	"github.com/twg-io/twg/sdk/frame"
)

// layout makes records of what a splitter found. One goroutine uses it, for
// one file after the other.
type layout struct {
	set     *Settings
	csv     split.CSV
	pointer pointer // to the key, of ndjson

	// Of the file that is being read.
	charset charset.Charset
	cr      bool           // a carriage return ends a line too
	split   split.Splitter // the format, in the charset
	columns []string
	taken   map[string]bool // the names in the header
	headers []frame.Header  // the header columns, of csv
	key     int             // its column; -1: none
	fields  [][]byte
	text    bytes.Buffer
}

func newLayout(set *Settings) *layout {
	l := &layout{set: set, key: -1}
	switch {
	case set.Format == "csv":
		l.csv = split.CSV{Delimiter: set.Delimiter[0]}
		if n, err := strconv.Atoi(set.Key); err == nil && !set.Header {
			l.key = n - 1
		}
	case set.Key != "":
		l.pointer = newPointer(set.Key)
	}
	return l
}

// use sets the charset and the line ends of the file that is read next.
func (l *layout) use(c charset.Charset, cr bool) {
	l.charset, l.cr, l.split = c, cr, c.Splitter(l.format(cr))
}

func (l *layout) format(cr bool) split.Splitter {
	if l.set.Format == "csv" {
		return split.CSV{Delimiter: l.csv.Delimiter, CR: cr}
	}
	return split.Lines{SkipBlank: l.set.Format == "ndjson", CR: cr}
}

// hasHeader: files begin with the names of their columns.
func (l *layout) hasHeader() bool { return l.set.Format == "csv" && l.set.Header }

// headLines is how many lines identify a file: those up to its first record.
func (l *layout) headLines() int {
	if l.hasHeader() {
		return 2
	}
	return 1
}

// record makes a record, without its position. It is good until the next one.
func (l *layout) record(r split.Record) (frame.Record, error) {
	if l.set.Format != "csv" {
		rec := frame.Record{Value: r.Value}
		if l.pointer != nil {
			rec.Key = l.pointer.find(r.Value)
		}
		return rec, nil
	}
	rec := frame.Record{Value: r.Value, Headers: l.headers}
	asJSON := l.set.CSVAs == "json"
	if l.key < 0 && !asJSON {
		return rec, nil
	}
	l.fields = l.csv.Fields(l.fields[:0], r.Value)
	if l.key >= 0 && l.key < len(l.fields) {
		rec.Key = append([]byte{}, l.fields[l.key]...)
	}
	if asJSON {
		rec.Headers = nil
		return rec, l.object(&rec)
	}
	return rec, nil
}

// object makes the record's value an object of its fields. Fields that are not
// there are left out.
func (l *layout) object(rec *frame.Record) error {
	if !utf8.Valid(rec.Value) {
		return fmt.Errorf(`the record is not UTF-8, which csv_as = json needs; say how the file is written, like encoding = "windows-1252"`)
	}
	l.text.Reset()
	between := byte('{')
	for i, f := range l.fields {
		l.text.WriteByte(between)
		between = ','
		l.quote(l.columnName(i))
		l.text.WriteByte(':')
		l.quote(string(f))
	}
	l.text.WriteByte('}')
	rec.Value = l.text.Bytes()
	return nil
}

// quote writes a string as JSON has it.
func (l *layout) quote(s string) {
	e := json.NewEncoder(&l.text)
	e.SetEscapeHTML(false)
	_ = e.Encode(s) // a string always can be
	l.text.Truncate(l.text.Len() - 1)
}
