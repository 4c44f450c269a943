package source

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"unicode/utf8"
)

// inspect looks at the beginning of a file for signs that the settings do not fit
// it. What is certain to be misread is an error; a doubt is a warning.
func (p *pass) inspect(tn *turn, head []byte) error {
	switch {
	case p.set.Encoding == "bytes":
	case p.set.Format != "text" && p.layout.onlyCR(head):
		return errors.New(`its lines end with a carriage return alone; convert them with tr '\r' '\n'`)
	case tn.first && tn.from == 0:
		if doubt := p.layout.doubt(head); doubt != "" {
			p.log.Warn("a file may be misread: "+doubt, "file", tn.path)
		}
	}
	return nil
}

const strayCR = "it has carriage returns, and only a newline ends a record"

// onlyCR reports that lines would end at carriage returns, and that none ends at a
// newline. What stands in a quoted field counts as neither.
func (l *layout) onlyCR(head []byte) bool {
	if head = bytes.Trim(head, "\r"); l.charset.Unit != 1 || bytes.IndexByte(head, '\r') < 0 {
		return false
	}
	converted := bytes.ReplaceAll(head, []byte("\r"), []byte("\n"))
	for line, at := 0, 0; ; line++ {
		r, ok := l.splitterAt(line).Next(converted[at:])
		if !ok {
			return line > 0
		}
		if at += r.Len; head[at-1] == '\n' {
			return false
		}
	}
}

// doubt is empty if all looks well.
func (l *layout) doubt(head []byte) string {
	switch {
	case l.onlyCR(head):
		return strayCR
	case !l.charset.Decodes() && !utf8.Valid(head[:bytes.LastIndexAny(head, "\n ,;")+1]):
		return `it is not UTF-8; set encoding = "windows-1252" or the like to decode it, or "bytes" to keep it as it is`
	case l.set.Format == "ndjson" && slices.ContainsFunc(l.firstRecords(head), notJSON):
		return "it has lines that are not JSON, which are delivered as they are; jq -c '.[]' makes lines of an array"
	case l.set.Format == "csv":
		return l.csvDoubt(l.firstRecords(head))
	}
	return ""
}

func notJSON(line []byte) bool { return !json.Valid(bytes.TrimLeft(line, "\x00")) }

func (l *layout) csvDoubt(records [][]byte) string {
	if len(records) == 0 {
		return ""
	}
	if _, ok := l.otherDelimiter(records[0]); ok || l.onlyCR(records[0]) {
		return l.advice(records[0])
	}
	columns := len(l.csv.Fields(nil, records[0]))
	if l.set.Header && slices.ContainsFunc(records, func(r []byte) bool { return len(l.csv.Fields(nil, r)) > columns }) {
		return "it has records with more fields than its header; a quote counts only right behind a delimiter, and " + l.advice(records[0])
	}
	return ""
}

// firstRecords are the whole records in head, from the header on.
func (l *layout) firstRecords(head []byte) (records [][]byte) {
	for line := 0; ; line++ {
		r, ok := l.splitterAt(line).Next(head)
		if !ok {
			return records
		}
		if head = head[r.Len:]; l.counts(line, r) {
			records = append(records, bytes.Clone(r.Value))
		}
	}
}
