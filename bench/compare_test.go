package main

import (
	"strings"
	"testing"
)

// The first release against this tree: two builds, the real processes, side by
// side, and the base with itself. The figures mean nothing.
func TestCompareRuns(t *testing.T) { compareShortly(t, "kafka-parquet") }

func compareShortly(t *testing.T, only ...string) {
	t.Helper()
	t.Chdir("..")
	o := options{Records: 2001, Runs: 2, RowsPerFile: 500, base: "13e048d", only: only, out: t.TempDir()}
	rep, err := bench(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if len(rep.Comparisons) != len(only) || len(rep.Rows)+len(rep.Scenarios) != 0 {
		t.Fatalf("%+v", rep)
	}
	for i, c := range rep.Comparisons {
		if c.Name != only[i] || len(c.Rounds) != 2 || c.Unjudged == "" || !strings.HasPrefix(c.Base, o.base) || c.Tree == c.Base {
			t.Errorf("%+v", c)
		}
		for _, r := range c.Rounds {
			if min(r.Base[rateFigure], r.Tree[rateFigure], r.Itself[rateFigure], r.Opposite[rateFigure]) <= 0 {
				t.Errorf("%s: a rate was not measured: %+v", c.Name, r)
			}
		}
	}
}

// What is wrong with the base is said before anything else is done.
func TestNoSuchBase(t *testing.T) {
	t.Chdir("..")
	t.Setenv("TWG_TEST_CACHE", t.TempDir())
	o := options{Records: 2001, Runs: 1, base: "no-such-commit", only: []string{"kafka-postgres"}, out: t.TempDir()}
	if _, err := newHarness(t.Context(), o); err == nil || !strings.Contains(err.Error(), "BASE: no-such-commit is no commit") {
		t.Errorf("got %v", err)
	}
}
