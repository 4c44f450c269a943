package tablelog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
)

const stagedSuffix = ".staged"

// stagedName is where file k waits while f tries to become commit n.
func stagedName(n uint64, f *footer.Footer, k int) string {
	return fmt.Sprintf("%s-%x-%d%s", linklog.Name(n, ""), f.CommitID, k, stagedSuffix)
}

// publish moves file k of commit n into its folder. The staged name goes last, so where
// it is gone all is done.
func (l *Log) publish(n uint64, f *footer.Footer, k int) error {
	staged := stagedName(n, f, k)
	if waits, err := l.dir.Exists(staged); err != nil || !waits {
		return err
	}
	if err := l.linkInto(f.Typed.Files[k], staged, parts.Of(n), f.CommitID); err != nil {
		if waits, failed := l.dir.Exists(staged); failed != nil || waits {
			return err
		}
	}
	faultpoint.Hit("publish")
	if err := l.dir.Remove(staged); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (l *Log) linkInto(name, staged string, p parts.Part, id [16]byte) error {
	folder, err := l.Folder(name)
	if err != nil {
		return err
	}
	err = l.root.Link(path.Join(logDir, staged), path.Join(name, folder.Name(p)))
	if err == nil {
		return folder.Dir.Sync()
	}
	if !errors.Is(err, fs.ErrExist) {
		return err
	}
	there, err := folder.Footer(p)
	if err != nil {
		return err
	}
	if there.CommitID != id {
		return errStranger(folder, p)
	}
	return folder.SyncAnew()
}

// Sweep removes the staged files of writers that died before their commit, as far as
// other commits have taken their numbers.
func (l *Log) Sweep(ctx context.Context) error {
	last, err := l.Commits.Newest(ctx)
	if err != nil {
		return err
	}
	names, err := l.dir.List()
	for _, name := range names {
		number, _, _ := strings.Cut(name, "-")
		if n, ok, _ := linklog.Number(number, ""); ok && n <= last && strings.HasSuffix(name, stagedSuffix) {
			_, failed := l.dir.RemoveStale(name)
			err = cmp.Or(err, failed)
		}
	}
	return err
}
