package parts

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
)

// ErrGone says that a part was merged or pruned since it was listed.
var ErrGone = fmt.Errorf("it was merged or removed meanwhile: %w", fs.ErrNotExist)

// File is an open part whose footer is sound.
type File struct {
	disk.Reader
	Footer *footer.Footer
}

// DamagedError says what is wrong with the content of a part.
type DamagedError struct {
	Part Part
	Path string
	Err  error
}

func (e *DamagedError) Unwrap() error { return e.Err }

func (e *DamagedError) Error() string {
	return fmt.Sprintf("%s: %v; restore the file from a backup, or move it out of the directory: only its rows are lost then", e.Path, e.Err)
}

// Damaged blames p for err, unless it is the disk's or a context's.
func (f Folder) Damaged(p Part, err error) error {
	if _, ok := errors.AsType[*fs.PathError](err); ok || err == nil || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "%w", &DamagedError{p, filepath.Join(f.Dir.Path(), f.Name(p)), err})
}

// Open opens p and reads its footer.
func (f Folder) Open(p Part) (*File, error) { return f.open(p, footer.Read) }

// reopen is Open for a part that was verified before. Its Footer has only the CommitID.
func (f Folder) reopen(p Part) (*File, error) { return f.open(p, footer.ReadID) }

func (f Folder) open(p Part, read func(io.ReaderAt, int64) (*footer.Footer, error)) (*File, error) {
	r, err := f.Dir.Open(f.Name(p))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("open %s: %w", f.Name(p), ErrGone)
	}
	if err != nil {
		return nil, err
	}
	foot, err := read(r, r.Size())
	if err != nil {
		r.Close()
		return nil, f.Damaged(p, err)
	}
	return &File{r, foot}, nil
}

// Verified is Open that reads the file through and checks its checksum. What is
// damaged must not get to a decoder, to which a page of 2 GiB is a page.
func (f Folder) Verified(p Part) (*File, error) {
	file, err := f.Open(p)
	if err != nil {
		return nil, err
	}
	if err := footer.CheckBody(file, file.Size()); err != nil {
		file.Close()
		return nil, f.Damaged(p, err)
	}
	return file, nil
}

// Footer reads p's footer.
func (f Folder) Footer(p Part) (*footer.Footer, error) {
	file, err := f.Open(p)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return file.Footer, nil
}

// Written is when the file's rows arrived, or zero if the file layer has no times.
func (f *File) Written() footer.Period {
	if r, ok := f.Reader.(fs.File); ok && f.Footer.Written == (footer.Period{}) {
		if info, err := r.Stat(); err == nil {
			return footer.Period{First: info.ModTime().Unix(), Last: info.ModTime().Unix()}
		}
	}
	return f.Footer.Written
}
