package main

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func replacedAfter(t *testing.T, change func(name string) error) *syscall.Stat_t {
	name, stat := filepath.Join(t.TempDir(), "p.hcl"), &syscall.Stat_t{}
	if err := errors.Join(os.WriteFile(name, nil, 0o600), change(name), replaceFile(name, []byte("new")), syscall.Stat(name, stat)); err != nil {
		t.Fatal(err)
	}
	return stat
}

func TestReplacedFileKeepsOwnerAndGroup(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a file away")
	}
	if got := replacedAfter(t, func(name string) error { return os.Chown(name, 12, 34) }); got.Uid != 12 || got.Gid != 34 {
		t.Errorf("it belongs to %d:%d", got.Uid, got.Gid)
	}
}

func TestReplacedFileKeepsItsModeDespiteTheUmask(t *testing.T) {
	if got := replacedAfter(t, func(name string) error { return os.Chmod(name, 0o666) }); got.Mode&0o777 != 0o666 {
		t.Errorf("its mode is %o", got.Mode)
	}
}
