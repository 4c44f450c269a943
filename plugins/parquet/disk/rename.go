package disk

import (
	"errors"
	"io/fs"
	"os"
)

// Rename gives a file a name that is free in exchange for its old one. Where the
// directory cannot do that in one step, a crash may leave both. It is durable only
// after Sync.
func Rename(d Dir, from, to string) error {
	if r, ok := d.(interface{ rename(from, to string) error }); ok {
		return r.rename(from, to)
	}
	if err := d.Link(from, to); err != nil {
		return err
	}
	if err := d.Sync(); err != nil {
		return err
	}
	if err := d.Remove(from); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (l *local) rename(from, to string) error { return os.Rename(l.at(from), l.at(to)) }
