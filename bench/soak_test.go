//go:build soak

package main

import "testing"

// A short run into a real PostgreSQL.
func TestSoakBenchRunsIntoADatabase(t *testing.T) {
	for _, r := range shortRun(t, "kafka-postgres", "kafka-postgres-zstd") {
		if r.TwgBytesPerRow <= 0 || len(r.Runs) != 1 {
			t.Errorf("%s: the table was not measured: %+v", r.Name, r)
		}
	}
}

func TestSoakCompareRunsIntoADatabase(t *testing.T) { compareShortly(t, "kafka-postgres") }

// The other rows in short: the real processes, an outage, recovery, and the checks
// that what was rebuilt equals raw. The figures mean nothing.
func TestSoakScenariosRun(t *testing.T) {
	t.Chdir("..")
	only := []string{manyFilesRow, rebuildFilesRow, rotationRow, rawFirstRow, deadRow, recoveryRow, flowRow + "-postgres", decodeRow, rulesRow, appendRow + "-postgres", upsertRow, appendRow + "-parquet", zerobusRow}
	o := options{Records: 6001, Runs: 2, RowsPerFile: 500, only: only, out: t.TempDir()}
	rep, err := bench(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if len(rep.Scenarios) != len(only) || len(rep.Rows) != 0 {
		t.Fatalf("%d scenarios, %d rows", len(rep.Scenarios), len(rep.Rows))
	}
	for i, s := range rep.Scenarios {
		if s.Name != only[i] || len(s.Runs) != 2 || len(s.Figures) == 0 || len(s.Judgments) == 0 {
			t.Errorf("%+v", s)
		}
		for _, f := range s.Figures {
			if f.Unit == "rows/s" && f.Value <= 0 {
				t.Errorf("%s: %s was not measured", s.Name, f.What)
			}
		}
	}
}
