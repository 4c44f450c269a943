package sink

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/twg-io/twg/sdk"
)

// dialError is fatal below a working directory that was deleted: one that is made in its
// place is not this process's.
func dialError(dir string, err error) error {
	op := "open directory " + dir
	if _, cwd := os.Getwd(); errors.Is(cwd, fs.ErrNotExist) && errors.Is(err, fs.ErrNotExist) && filepath.IsLocal(dir) {
		return sdk.Errorf(sdk.KindFatal, op, "%w; dir is relative, and the directory in which twg was started has been deleted: restore that, and start twg in it again", err)
	}
	return sdk.Errorf(sdk.KindRetryable, op, "%w", err)
}
