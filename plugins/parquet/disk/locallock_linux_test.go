package disk

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

func TestALockThatAnotherUserHasLeftCanBeTaken(t *testing.T) {
	t.Chdir(t.TempDir())
	noError(t, os.Chmod(".", 0o755))
	noError(t, os.WriteFile("lock", nil, 0o444))
	runtime.LockOSThread() // it ends with the test
	const nobody = 65534
	noError(t, unix.Setfsuid(nobody)) // without effect unless this is root
	defer func() { noError(t, unix.Setfsuid(os.Geteuid())) }()
	d, err := Local(".", false)
	noError(t, err)
	defer d.Close()
	if _, _, err := d.Lock("lock", []byte("note")); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("with a note that cannot be written: %v", err)
	}
	first, _, err := d.Lock("lock", nil)
	noError(t, err)
	defer first.Close()
	if second, _, err := d.Lock("lock", nil); second != nil || err != nil {
		t.Errorf("while it is held: %v, %v", second, err)
	}
}
