package merge

import (
	"context"
	"fmt"
	"io"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/refusals"
	"github.com/twg-io/twg/plugins/parquet/tablefile"
	"github.com/twg-io/twg/sdk"
)

// joiner writes the rows of the sources to a file, and leaves its footer to the caller.
// It has one source open at a time, and one row group in memory.
type joiner func(context.Context, io.Writer, rawfile.Options, *sources) (finisher, error)

type finisher interface{ Finish(*footer.Footer) error }

// sources are files to be joined, and the spans of those that were.
type sources struct {
	folder parts.Folder
	files  []parts.Part
	held   parts.Held
}

func joinRaw(ctx context.Context, to io.Writer, opt rawfile.Options, in *sources) (finisher, error) {
	w := rawfile.NewWriter(to, opt)
	return w, in.each(ctx, w.Copy)
}

func joinTable(columns []sdk.Column) joiner {
	return func(ctx context.Context, to io.Writer, opt rawfile.Options, in *sources) (finisher, error) {
		w := tablefile.NewWriter(to, columns, opt)
		return w, in.each(ctx, w.Copy)
	}
}

func (s *sources) each(ctx context.Context, copyRows func(context.Context, io.ReaderAt, int64) error) error {
	for _, p := range s.files {
		in, err := s.folder.Verified(p)
		if err != nil {
			return err
		}
		s.held.Add(in.Footer.Spans...)
		err = copyRows(ctx, in, in.Size())
		in.Close()
		if err != nil {
			return fmt.Errorf("copy the rows of %s: %w", s.folder.Name(p), err)
		}
	}
	return nil
}

// joinRefused leaves out the records that a retry among the sources has replaced.
func joinRefused(ctx context.Context, to io.Writer, opt rawfile.Options, in *sources) (finisher, error) {
	index := &parts.Index{Folder: in.folder}
	if err := index.Load(ctx, in.files); err != nil {
		return nil, err
	}
	w := refusals.NewWriter(to, opt)
	for _, s := range index.Streams() {
		for _, p := range index.Within(s, refusals.Everything) {
			if err := refusals.Read(ctx, index, s, p, w.Add); err != nil {
				return nil, err
			}
			in.held.Add(footer.Span{Stream: s, Interval: p.Interval})
		}
	}
	return w, nil
}
