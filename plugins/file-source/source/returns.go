package source

import (
	"bytes"
	"context"

	"github.com/twg-io/twg/plugins/file-source/charset"
	"github.com/twg-io/twg/plugins/file-source/content"
)

// Excel for Mac and some instruments end lines with a carriage return alone. In other
// files one may stand inside a record, so the beginning of each file decides.

// maxProbe bounds that beginning.
const maxProbe = 1 << 20

// probe sets the layout for a content that begins with head, and whose text begins at
// start. It reads on while the line ends are in doubt, and returns the text it has seen.
func (l *layout) probe(ctx context.Context, in *content.Reader, c charset.Charset, head []byte, start int64) (text []byte, err error) {
	text, more := head[min(start, int64(len(head))):], len(head) == maxHead
	for size := 4 * maxHead; !l.fit(c, text) && more && size <= maxProbe; size *= 4 {
		if text, err = in.Section(ctx, start, start+int64(size)); err != nil {
			return nil, err
		}
		more = len(text) == size
	}
	return text, nil
}

// fit sets the layout for a text that begins with head, and reports whether more of
// it would make no difference.
func (l *layout) fit(c charset.Charset, head []byte) (settled bool) {
	if l.set.Format == "text" {
		l.use(c, false)
		return true
	}
	l.use(c, true)
	top := l.beforeNewline(head)
	proven := l.areRecords(top)
	l.use(c, proven || l.set.Format == "csv" && top.several() && !top.newline)
	return proven || top.newline
}

// stretch is a text up to its first newline, cut at carriage returns. Neither counts
// in a quoted field.
type stretch struct {
	lines   [][]byte // the first two that count
	rest    bool     // a line without an end follows
	newline bool
}

func (s stretch) several() bool { return len(s.lines) > 1 || len(s.lines) == 1 && s.rest }

// beforeNewline needs a layout that splits at carriage returns.
func (l *layout) beforeNewline(text []byte) (s stretch) {
	for line, begun := 0, false; !s.newline; line++ {
		r, ok := l.splitterAt(line).Next(text)
		if !ok {
			r, _ = l.splitterAt(line).Last(text[:len(text)-len(text)%l.charset.Unit])
			s.rest = !r.Skip
			break
		}
		if len(s.lines) < 2 && l.counts(line, r) {
			s.lines = append(s.lines, bytes.Clone(r.Value))
		}
		begun = begun || !r.Skip
		s.newline = begun && bytes.IndexByte(text[r.Len-l.charset.Unit:r.Len], '\n') >= 0
		text = text[r.Len:]
	}
	return s
}

// areRecords reports that the lines cannot well be parts of one record.
func (l *layout) areRecords(s stretch) bool {
	if l.set.Format == "ndjson" {
		return s.several() && !notJSON(s.lines[0])
	}
	if !l.hasHeader() || len(s.lines) < 2 {
		return false
	}
	names, values := l.csv.Fields(nil, s.lines[0]), l.csv.Fields(nil, s.lines[1])
	pasted := s.lines[1][0] == l.csv.Delimiter // as paste adds columns to lines that end in CRLF
	return len(names) == len(values) && !pasted
}

// endsLinesWithCR is for a file that is shorter than maxHead.
func (l *layout) endsLinesWithCR(in *content.Reader) bool {
	head, _ := in.Head() // what is wrong with it is said when it is read
	written, mark, err := charset.Of(head, l.set.Encoding)
	if err != nil {
		return false
	}
	l.fit(written, head[mark:])
	return l.cr
}
