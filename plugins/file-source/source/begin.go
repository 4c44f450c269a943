package source

import (
	"context"
	"errors"
	"io"

	"github.com/twg-io/twg/plugins/file-source/charset"
	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/plugins/file-source/split"
)

// begin goes to the turn's first record, past all that is none.
func (p *pass) begin(ctx context.Context, in *content.Reader, tn *turn, size int64) error {
	first, err := p.textStart(ctx, in, tn)
	if err == nil && p.set.Timestamp == "modified" {
		p.out.stamp, err = modifiedMS(in)
	}
	if err != nil {
		return notReadable(tn.path, tn.from, err)
	}
	if p.layout.hasHeader() {
		var whole bool
		if first, whole, err = p.header(ctx, in, first, size); err != nil {
			return err
		}
		if !whole {
			size = first // there are no records yet
		}
	}
	unit := int64(p.layout.charset.Unit)
	from := max(first, tn.from)
	if aligned := (from + unit - 1) / unit * unit; aligned <= size {
		from = aligned // what was read as bytes before may end inside a character
	}
	if err := in.SeekTo(ctx, from); err != nil {
		return notReadable(tn.path, tn.from, err)
	}
	if err := p.out.skipTo(ctx, from); err != nil {
		return notReadable(tn.path, tn.from, err)
	}
	p.reset(in, size)
	if tn.first && unit == 1 && !p.layout.cr && !in.Compressed() && p.set.Format != "csv" && (!p.set.Follow || p.set.LastLine == "hold") {
		return p.tellEnd(in, tn, size)
	}
	return nil
}

func modifiedMS(in *content.Reader) (int64, error) {
	info, err := in.File().Stat()
	if err != nil {
		return 0, err
	}
	return info.ModTime().UnixMilli(), nil
}

// textStart finds out how a content is written, and returns where its text
// begins: behind a byte order mark, or the NULs that truncation has left.
func (p *pass) textStart(ctx context.Context, in *content.Reader, tn *turn) (int64, error) {
	head, err := in.Head()
	if err != nil {
		return 0, err
	}
	written, mark, err := charset.Of(head, p.set.Encoding)
	if err != nil {
		return 0, &damage{path: tn.path, err: err}
	}
	start := int64(mark)
	if len(head) > 0 && head[0] == 0 && written.Unit == 1 && p.set.Encoding != "bytes" {
		if start, err = in.LeadingNULs(ctx); err != nil {
			return 0, err
		}
	}
	if head, err = p.layout.probe(ctx, in, written, head, start); err == nil {
		p.inspect(tn, head)
	}
	return start, err
}

// header reads the header and returns where it ends. If the file does not have
// all of it yet, whole is false, and n is where it begins.
func (p *pass) header(ctx context.Context, in *content.Reader, start, size int64) (n int64, whole bool, err error) {
	tn, n := p.out.tn, start
	if err := in.SeekTo(ctx, start); err != nil {
		return 0, false, notReadable(tn.path, tn.from, err)
	}
	p.reset(in, size)
	for line := 0; ; line++ {
		rec, ok, err := p.headerRecord(ctx, p.layout.splitterAt(line))
		if err != nil || !ok {
			return n, false, err
		}
		p.take(rec.Len)
		n += int64(rec.Len)
		if !p.layout.counts(line, rec) {
			continue
		}
		if err := p.layout.begin(rec.Value); err != nil {
			return 0, false, &damage{path: tn.path, err: err}
		}
		return n, true, nil
	}
}

// headerRecord is the next record, which may be the last line of the file.
func (p *pass) headerRecord(ctx context.Context, by split.Splitter) (rec split.Record, ok bool, err error) {
	for {
		if rec, ok := by.Next(p.bytes()); ok {
			return rec, true, nil
		}
		if err := p.more(ctx); err == io.EOF {
			return p.lastHeader(by)
		} else if err != nil {
			return rec, false, err
		}
	}
}

// lastHeader: a quote that is not closed is no reason to wait, as more lines than
// a header has were there when the file was first looked at.
func (p *pass) lastHeader(by split.Splitter) (rec split.Record, ok bool, err error) {
	rec, closed := by.Last(p.bytes())
	if !closed {
		return rec, false, &damage{path: p.out.tn.path, err: errors.New("the first record, which names the columns, has no end: is a quote not closed?")}
	}
	return rec, rec.Len > 0 && p.restCounts(), nil
}
