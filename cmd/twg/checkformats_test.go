package main

import (
	"strings"
	"testing"
)

func formatsMustAgree(t *testing.T, plugins string) {
	for _, c := range []struct{ csvAs, format, want string }{
		{"raw", "csv", "is valid"},
		{"json", "json", "is valid"},
		{"raw", "json", `Set format = "csv"`},
		{"json", "csv", `Set format = "json"`},
	} {
		t.Setenv("CSV_AS", c.csvAs)
		t.Setenv("FORMAT", c.format)
		if _, stdout, stderr := twg("--plugin-dir", plugins, "validate", "testdata/formats.hcl"); !strings.Contains(stdout+stderr, c.want) {
			t.Errorf("%+v:\n%s%s", c, stdout, stderr)
		}
	}
}
