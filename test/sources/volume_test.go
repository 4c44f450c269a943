//go:build power

package sources

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// volume is a file system of its own, in a file. Mounting it takes root.
type volume struct {
	t          *testing.T
	image, dir string
}

func newVolume(t *testing.T, kind string) *volume {
	v := &volume{t, filepath.Join(t.TempDir(), "image"), t.TempDir()}
	v.run("truncate", "--size=512M", v.image)
	v.run("mkfs."+kind, "-q", v.image)
	v.run("mount", "-o", "loop", v.image, v.dir)
	t.Cleanup(func() { v.run("umount", v.dir) })
	return v
}

// The request with which the kernel's own tests stop a file system, and its flag for writing nothing more.
const fsShutdown, noLogFlush = 0x8004587d, 2

// cutPower loses all that the kernel has not yet sent to the disk.
func (v *volume) cutPower() {
	dir, err := os.Open(v.dir)
	if err != nil {
		v.t.Fatal(err)
	}
	defer dir.Close()
	if err := unix.IoctlSetPointerInt(int(dir.Fd()), fsShutdown, noLogFlush); err != nil {
		v.t.Fatal("shut the file system down:", err)
	}
}

// reboot needs all processes that use the volume to have ended.
func (v *volume) reboot() {
	v.run("umount", v.dir)
	v.run("mount", "-o", "loop", v.image, v.dir)
}

func (v *volume) run(program string, args ...string) {
	v.t.Helper()
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		v.t.Fatalf("%s (this test needs root and loop devices): %v\n%s", program, err, out)
	}
}
