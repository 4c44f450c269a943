package main

import (
	"log/slog"
	"os"
	"strings"
	"testing"
)

func TestRootIsWarnedInAnotherUsersDirectory(t *testing.T) {
	theirs := t.TempDir()
	uid, gid := unusualOwner()
	if err := os.Chown(theirs, uid, gid); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		user  int
		dir   string
		warns bool
	}{{0, theirs, true}, {uid, theirs, false}, {0, "/", false}, {0, "", false}} {
		var said strings.Builder
		warnOfSudo(slog.New(slog.NewTextHandler(&said, nil)), c.user, c.dir)
		if strings.Contains(said.String(), "chown") != c.warns {
			t.Errorf("user %d in %q: %q", c.user, c.dir, &said)
		}
	}
}
