package tablelog

import (
	"context"
	"io"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/refusals"
	"github.com/twg-io/twg/plugins/parquet/tablefile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
	"github.com/twg-io/twg/sdk/table"
)

// MaxFiles is how many open files make a Draft full.
const MaxFiles = 32

// Draft is the files of a commit that is not made yet.
type Draft struct {
	w           *Writer
	files       map[string]*file // by folder
	rows, bytes int64
}

type file struct {
	temp *linklog.Temp
	encoder
	streams map[sdk.Stream]bool
}

// encoder is a tablefile.Writer or a refusals.Writer.
type encoder interface {
	Bytes() int64
	GroupBytes() int64
	EndRowGroup() error
	Finish(*footer.Footer) error
}

// Begin returns an empty draft, which the caller discards in every case.
func (w *Writer) Begin() *Draft { return &Draft{w: w, files: map[string]*file{}} }

// Rows counts clean and refused records; Bytes is about their size before compression.
func (d *Draft) Rows() int64  { return d.rows }
func (d *Draft) Bytes() int64 { return d.bytes }

// Crowded reports that the draft has rows for so many tables that it should be committed.
func (d *Draft) Crowded() bool { return len(d.files) >= MaxFiles }

// Append adds what became of some records of b, all of stream s.
func (d *Draft) Append(ctx context.Context, b Batch, s sdk.Stream, records sdk.RowRange) error {
	for _, rows := range b.tables {
		if err := d.appendRows(ctx, b, s, rows, records); err != nil {
			return err
		}
	}
	for _, r := range sinkkit.Refusals(b.Batch, records) {
		if err := d.refuse(d.w.refusedRecord(b, s, r)); err != nil {
			return err
		}
	}
	return nil
}

func (d *Draft) appendRows(ctx context.Context, b Batch, s sdk.Stream, rows *table.Rows, records sdk.RowRange) error {
	from, to := rows.Within(records)
	if from == to {
		return nil
	}
	name, err := d.w.tableOf(ctx, rows.Contract, s.Topic)
	if err != nil {
		return err
	}
	f, err := d.file(name, s)
	if err != nil {
		return err
	}
	if err := f.encoder.(*tablefile.Writer).Append(b.Batch, rows, from, to); err != nil {
		return err
	}
	return d.grew(to - from)
}

func (d *Draft) refuse(r *sdk.RefusedRecord) error {
	f, err := d.file(Refused, r.Stream)
	if err != nil {
		return err
	}
	if err := f.encoder.(*refusals.Writer).Add(r); err != nil {
		return err
	}
	return d.grew(1)
}

// file returns the file for a folder, which from now on stands for the spans of s.
func (d *Draft) file(folder string, s sdk.Stream) (*file, error) {
	if d.files[folder] == nil {
		temp, err := d.w.log.Commits.Temp()
		if err != nil {
			return nil, err
		}
		d.files[folder] = &file{temp, d.w.newEncoder(temp, folder), map[sdk.Stream]bool{}}
	}
	d.files[folder].streams[s] = true
	return d.files[folder], nil
}

func (w *Writer) newEncoder(to io.Writer, folder string) encoder {
	if folder == Refused {
		return refusals.NewWriter(to, w.opt)
	}
	return tablefile.NewWriter(to, w.log.Table(folder).Columns, w.opt)
}

// grew keeps the row groups of all files together as small as that of one raw file.
func (d *Draft) grew(rows int) error {
	var largest *file
	var inMemory int64
	d.rows, d.bytes = d.rows+int64(rows), 0
	for _, f := range d.files {
		d.bytes, inMemory = d.bytes+f.Bytes(), inMemory+f.GroupBytes()
		if largest == nil || f.GroupBytes() > largest.GroupBytes() {
			largest = f
		}
	}
	if inMemory < rawfile.RowGroupBytes {
		return nil
	}
	return largest.EndRowGroup()
}

// Discard gives up what is not committed.
func (d *Draft) Discard() {
	for _, f := range d.files {
		f.temp.Discard()
	}
	clear(d.files)
}
