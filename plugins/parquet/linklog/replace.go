package linklog

import (
	"errors"
	"io"
	"io/fs"
)

// Replace puts another file, which must say the same, in the place of commit n.
// A crash leaves the one or the other. fs.ErrNotExist: the commit was removed.
func (l *Log[C]) Replace(n uint64, content io.Reader) error {
	t, err := l.Temp()
	if err != nil {
		return err
	}
	defer t.Discard()
	if err := t.ReplaceWith(l.name(n), content); err != nil {
		return err
	}
	return l.lockAndSync()
}

// ReplaceWith is Replace after writing and syncing the content.
func (t *Temp) ReplaceWith(name string, content io.Reader) error {
	if _, err := io.Copy(t, content); err != nil {
		return err
	}
	if err := t.Sync(); err != nil {
		return err
	}
	return t.Replace(name)
}

// Mark durably puts an empty file beside the commits, unless it is there.
func (l *Log[C]) Mark(name string) error {
	t, err := l.Temp()
	if err != nil {
		return err
	}
	defer t.Discard()
	if err := t.Link(name); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return l.lockAndSync()
}

func (l *Log[C]) lockAndSync() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.syncDir()
}
