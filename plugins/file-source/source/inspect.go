package source

import (
	"bytes"
	"encoding/json"
	"slices"
	"unicode/utf8"
)

// inspect warns if the beginning of a file has signs that the settings do not fit it.
func (p *pass) inspect(tn *turn, head []byte) {
	if p.set.Encoding == "bytes" || !tn.first || tn.from > 0 {
		return
	}
	if doubt := p.layout.doubt(head); doubt != "" {
		p.log.Warn("a file may be misread: "+doubt, "file", tn.path)
	}
}

const strayCR = `it has carriage returns, which do not end its records; if they should, set line_end = "cr"`

// hasCR reports a carriage return amid a decoded record, outside quoted fields.
func (l *layout) hasCR(record []byte) bool {
	_, ok := l.format(true).Next(bytes.Trim(record, "\r"))
	return ok && l.set.LineEnd == "auto"
}

// onlyCR reports carriage returns in a first record that does not end within head.
func (l *layout) onlyCR(head []byte) bool {
	for line := range l.set.SkipLines + l.headLines() {
		r, ok := l.splitterAt(line).Next(head)
		if !ok {
			r, _ = l.splitterAt(line).Last(head[:len(head)-len(head)%l.charset.Unit])
			return l.hasCR(r.Value)
		}
		head = head[r.Len:]
	}
	return false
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
	if _, ok := l.otherDelimiter(records[0]); ok || l.hasCR(records[0]) {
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
