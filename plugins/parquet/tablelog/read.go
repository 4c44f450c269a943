package tablelog

import (
	"context"

	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/tablefile"
)

// ReadTables reads some columns of all tables. It fails with parts.ErrGone beside a merge.
func (l *Log) ReadTables(ctx context.Context, columns []string, f func([]string) error) error {
	_, err := l.Commits.Newest(ctx)
	for _, name := range l.Folders() {
		if err == nil && name != Refused {
			err = l.readTable(ctx, name, columns, f)
		}
	}
	return err
}

func (l *Log) readTable(ctx context.Context, name string, columns []string, f func([]string) error) error {
	folder, err := l.Folder(name)
	if err != nil {
		return err
	}
	listing, err := folder.List()
	for _, p := range listing.Live {
		if err == nil && p != Header {
			err = readPart(ctx, folder, p, columns, f)
		}
	}
	return err
}

func readPart(ctx context.Context, folder parts.Folder, p parts.Part, columns []string, f func([]string) error) error {
	file, err := folder.Verified(p)
	if err != nil {
		return err
	}
	defer file.Close()
	return tablefile.Read(ctx, file, file.Size(), columns, f)
}
