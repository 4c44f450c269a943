package plugins

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// maxSocketDir leaves room for the names that go-plugin makes up, in the 103
// bytes that a socket's path may have on every system.
const maxSocketDir = 103 - len("/plugin-dir4294967295/plugin4294967295")

// socketPlaces are where a plugin's socket may go, best first. Under a read-only
// root the working directory may be all that is left.
func socketPlaces() []string {
	return []string{os.Getenv("TMPDIR"), "/tmp", os.Getenv("XDG_RUNTIME_DIR"), "/dev/shm", "."}
}

// socketDir returns the first of the places that can hold a socket.
func socketDir(places []string) (string, error) {
	var refused []string
	for i, dir := range places {
		if dir == "" || slices.Contains(places[:i], dir) {
			continue
		}
		err := holdsSockets(dir)
		if err == nil {
			return dir, nil
		}
		if errno, ok := errors.AsType[syscall.Errno](err); ok {
			err = errno // without the made-up path
		}
		refused = append(refused, fmt.Sprintf("%q: %v", dir, err))
	}
	return "", fmt.Errorf("no directory can hold its socket (%s); set TMPDIR to a short path that this user may write to", strings.Join(refused, "; "))
}

func holdsSockets(dir string) error {
	if len(dir) > maxSocketDir {
		return fmt.Errorf("longer than %d bytes", maxSocketDir)
	}
	if strings.ContainsAny(dir, "|\n") { // separators in the handshake line
		return errors.New("has a | or a line break")
	}
	return trySocket(dir)
}

// trySocket makes one, since some file systems take files and no sockets.
func trySocket(dir string) error {
	own, err := os.MkdirTemp(dir, "plugin-dir")
	if err != nil {
		return err
	}
	defer os.RemoveAll(own)
	l, err := net.Listen("unix", filepath.Join(own, "probe"))
	if err != nil {
		return err
	}
	return l.Close()
}
