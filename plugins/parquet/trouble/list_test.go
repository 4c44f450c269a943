package trouble

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Package sink tests every row of that table against a failing disk.
func TestDocsHaveTheSameTable(t *testing.T) {
	page, err := os.ReadFile("../../../docs/plugins/parquet.md")
	if err != nil {
		t.Fatal(err)
	}
	table := "|---|---|---|\n"
	for _, r := range rules {
		var names []string
		for _, code := range r.codes {
			names = append(names, "`"+unix.ErrnoName(code)+"`")
		}
		table += row(strings.Join(names, ", "), r)
	}
	if table += row("any other", otherwise); !strings.Contains(string(page), table) {
		t.Errorf("docs/plugins/parquet.md lacks\n%s", table)
	}
}

func row(codes string, r rule) string {
	tried, ok := map[time.Duration]string{0: "no", forever: "without limit"}[r.patience]
	if !ok {
		tried = fmt.Sprintf("for %.0f minutes", r.patience.Minutes())
	}
	return fmt.Sprintf("| %s | %s | %s |\n", codes, tried, r.advice)
}
