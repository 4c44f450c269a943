package source

import (
	"context"
	"slices"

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
	if l.set.LineEnd != "auto" || l.set.Format == "text" {
		l.use(c, l.set.LineEnd == "cr")
		return true
	}
	l.use(c, true)
	w := stretches{layout: l, rest: head[:len(head)-len(head)%c.Unit]}
	cr, settled := w.guess()
	l.use(c, cr)
	return settled
}

// guess is made again for each turn, so what it calls settled must hold whatever is appended.
func (w *stretches) guess() (cr, settled bool) {
	if w.hasHeader() {
		return w.guessByHeader()
	}
	first := w.nextNotBlank()
	settled = first.newline || first.many()
	if w.set.Format == "ndjson" {
		return severalValues(first.pieces), settled
	}
	return first.many() || first.several() && !first.newline, settled
}

// severalValues reports that the pieces cannot be one JSON value with white space in it.
// The last of many may be unfinished.
func severalValues(pieces [][]byte) bool {
	for i := 1; i < min(len(pieces), manyPieces-1); i++ {
		if !notJSON(pieces[i-1]) && (i == 1 || !notJSON(pieces[i])) {
			return true
		}
	}
	return false
}

// guessByHeader leans to carriage returns, since what is taken for a title or a header
// is not delivered. Only a record that fits below them says otherwise.
func (w *stretches) guessByHeader() (cr, settled bool) {
	var header stretch
	for w.line <= w.set.SkipLines || len(header.pieces) == 0 {
		header = w.next()
		if cr = cr || header.several(); header.many() || !header.newline {
			return cr, header.many()
		}
	}
	if !cr {
		return false, true
	}
	record := w.nextNotBlank()
	return !w.fitsBelow(header, record), record.newline || record.many()
}

// fitsBelow allows for columns that were pasted to lines that end in CRLF, and for a
// carriage return in a name.
func (w *stretches) fitsBelow(header, record stretch) bool {
	if len(record.pieces) == 0 || record.many() {
		return false
	}
	if !header.several() {
		return true
	}
	width := header.width(w.csv)
	pasted := header.pieces[1][0] == w.csv.Delimiter
	return width > 1 && width == record.width(w.csv) && (pasted || !record.several())
}

// endsLinesWithCR is for a file that is shorter than maxHead.
func (l *layout) endsLinesWithCR(in *content.Reader) bool {
	head, _ := in.Head() // what is wrong with it is said when it is read
	written, mark, err := charset.Of(head, l.set.Encoding)
	if err != nil {
		return false
	}
	l.fit(written, head[mark:])
	return l.cr && slices.Contains(head, '\r')
}
