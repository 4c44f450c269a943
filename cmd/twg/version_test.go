package main

import (
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionOfAPlainGoBuild(t *testing.T) {
	checkout := []debug.BuildSetting{
		{Key: "vcs.revision", Value: strings.Repeat("ab", 20)}, {Key: "vcs.time", Value: "2026-03-04T05:06:07Z"}, {Key: "vcs.modified", Value: "true"},
	}
	for _, c := range []struct {
		module   string
		settings []debug.BuildSetting
		want     string
	}{
		{"(devel)", nil, "twg 0.1.0-dev"},
		{"v1.2.0", nil, "twg 1.2.0"},
		{"v0.0.0-20260102030405-0123456789ab", nil, "twg 0.0.0-20260102030405-0123456789ab\ncommit 0123456789ab of 2026-01-02"},
		{"(devel)", checkout, "twg 0.1.0-dev\ncommit abababababab of 2026-03-04, with local changes"},
	} {
		got := describeBuild(&debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: c.settings}, true).String()
		if got = strings.Replace(got, " (protocol 1, "+runtime.Version()+")", "", 1); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
