package linklog

import (
	"errors"
	"fmt"
	"io/fs"
	"syscall"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
)

// Probe tries out, with an empty file, what a commit needs of the file system.
// That also changes the directory, so that an fsync that follows cannot take an
// earlier one's failure for done.
func Probe(dir disk.Dir) error { return (&temps{dir: dir, writer: newWriterName()}).probe() }

func (t *temps) probe() error {
	file, err := t.Temp()
	if errors.Is(err, errors.ErrUnsupported) {
		return unsuitable("file locks (flock)", err)
	}
	if err != nil {
		return err
	}
	name := file.name
	if err = errors.Join(t.probeLink(file), file.Discard()); err != nil {
		_ = t.dir.Remove(name) // a mounted object store may have stored it at the close
	}
	return err
}

func (t *temps) probeLink(file *Temp) error {
	second := t.nextName()
	err := t.dir.Link(file.name, second)
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EMLINK) || errors.Is(err, syscall.EXDEV) {
		return unsuitable("hard links", err)
	}
	removed := t.dir.Remove(second) // if that works so did the link, whatever it said
	if !errors.Is(removed, fs.ErrNotExist) {
		return removed
	}
	if errors.Is(err, syscall.EIO) { // rclone's answer, but also that of a passing fault
		return fmt.Errorf("%w; if this lasts, its file system may have no hard links: %s", err, chooseLocal)
	}
	return err
}

const chooseLocal = "choose a directory on a local file system such as ext4 or XFS, not on FAT, exFAT or a mounted object store"

func unsuitable(missing string, err error) error {
	return sdk.Errorf(sdk.KindFatal, "", "its file system has no %s, which twg needs to commit a file safely (%w); %s", missing, err, chooseLocal)
}
