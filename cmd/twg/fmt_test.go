package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
)

// unusualOwner differs from that of a new file as far as this user may choose.
func unusualOwner() (uid, gid int) {
	if os.Geteuid() == 0 {
		return 12, 34
	}
	groups, _ := os.Getgroups()
	others := slices.DeleteFunc(groups, func(g int) bool { return g == os.Getegid() })
	return os.Geteuid(), append(others, os.Getegid())[0]
}

func TestReplacedFileKeepsOwnerGroupAndMode(t *testing.T) {
	name, got := filepath.Join(t.TempDir(), "p.hcl"), &syscall.Stat_t{}
	uid, gid := unusualOwner()
	err := errors.Join(os.WriteFile(name, nil, 0o600), os.Chown(name, uid, gid), os.Chmod(name, 0o666), replaceFile(name, []byte("new")), syscall.Stat(name, got))
	if err != nil || int(got.Uid) != uid || int(got.Gid) != gid || got.Mode&0o777 != 0o666 {
		t.Errorf("it belongs to %d:%d, with mode %o: %v", got.Uid, got.Gid, got.Mode, err)
	}
}
