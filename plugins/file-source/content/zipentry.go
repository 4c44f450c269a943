package content

import (
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/klauspost/compress/zip"
)

// maxDirectory bounds what is read of a central directory, all of whose entries are kept in memory.
const maxDirectory = 1 << 20

var errSeveral = notText("a zip archive with several files; unpack it, or zip each file on its own")

// onlyEntry is the one file of a zip archive; nil without an error if no central directory is found.
func onlyEntry(in io.ReaderAt, size int64) (*zip.File, error) {
	rationed := &rationedReader{in, maxDirectory}
	archive, err := zip.NewReader(rationed, size)
	if errors.Is(err, errSeveral) {
		return nil, err
	} else if archive == nil || err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, diskError(err)
	}
	rationed.left = 1 << 62
	files := slices.DeleteFunc(archive.File, func(f *zip.File) bool { return isClutter(&f.FileHeader) })
	if err := refuseEntries(files); err != nil {
		return nil, err
	}
	return files[0], nil
}

// isClutter reports whether an entry is a directory, or what macOS adds to an archive.
func isClutter(h *zip.FileHeader) bool {
	name := strings.ReplaceAll(h.Name, `\`, "/")
	return strings.HasSuffix(name, "/") || strings.HasPrefix(name, "__MACOSX/") || path.Base(name) == ".DS_Store"
}

func refuseEntries(files []*zip.File) error {
	switch {
	case len(files) == 0:
		return notText("a zip archive without a file; take it away")
	case len(files) == 1:
		return refuseEntry(&files[0].FileHeader)
	case slices.ContainsFunc(files, func(f *zip.File) bool { return isOfWorkbook(f.Name) }):
		return errWorkbook
	}
	return errSeveral
}

var errWorkbook = notText("a workbook or another office document; save it as CSV")

// isOfWorkbook knows the parts that Office Open XML, OpenDocument and Apple's Numbers always have.
func isOfWorkbook(name string) bool {
	return name == "[Content_Types].xml" || name == "mimetype" || name == "Index/Document.iwa"
}

func refuseEntry(h *zip.FileHeader) error {
	const encrypted = 1
	switch {
	case isOfWorkbook(h.Name):
		return errWorkbook
	case h.Flags&encrypted != 0:
		return notText("an encrypted zip archive; unpack it, or zip it without a password")
	case h.Method != zip.Store && h.Method != zip.Deflate:
		return notText(fmt.Sprintf("a zip archive with compression method %d; unpack it, or zip it with deflate", h.Method))
	}
	return nil
}

// rationedReader takes a directory that exceeds its ration for one of several files.
type rationedReader struct {
	in   io.ReaderAt
	left int64
}

func (r *rationedReader) ReadAt(b []byte, offset int64) (int, error) {
	if r.left -= int64(len(b)); r.left < 0 {
		return 0, errSeveral
	}
	return r.in.ReadAt(b, offset)
}
