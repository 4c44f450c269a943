package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

var streams = []sdk.Stream{{Topic: "orders"}}

// opened has a file name that means something in a URL.
func opened(t *testing.T) *sink {
	s := &sink{}
	if _, diags := s.Configure(sdk.NewSettings(fmt.Appendf(nil, `{"path":%q}`, filepath.Join(t.TempDir(), "a %41#?mode=memory")))); diags.HasErrors() {
		t.Fatal(diags)
	}
	_, err := s.Acquire(t.Context(), "test", streams)
	must(t, err)
	t.Cleanup(func() { s.db.pool.Close() })
	return s
}

// The acceptance suite cannot cut the power.
func TestCommitsAreSynced(t *testing.T) {
	var got string
	must(t, opened(t).db.pool.QueryRow(`select journal_mode || ' ' || synchronous from pragma_journal_mode, pragma_synchronous`).Scan(&got))
	if got != "wal 2" {
		t.Errorf("journal_mode and synchronous are %s, want wal and 2 (full)", got)
	}
}

func TestCommitToARemovedFileFails(t *testing.T) {
	s := opened(t)
	must(t, os.Remove(s.db.path))
	if _, err := s.Acquire(t.Context(), "test", streams); !strings.Contains(fmt.Sprint(err), "removed or replaced") {
		t.Errorf("got %v", err)
	}
}

func TestSizeIsWhatTheGuideSays(t *testing.T) {
	files, err := filepath.Glob("*.go")
	must(t, err)
	lines := 0
	for _, name := range files {
		if !strings.HasSuffix(name, "_test.go") {
			text, err := os.ReadFile(name)
			must(t, err)
			lines += bytes.Count(text, []byte("\n"))
		}
	}
	if lines == 0 || lines > 500 {
		t.Errorf("%d lines, want at most 500", lines)
	}
}
