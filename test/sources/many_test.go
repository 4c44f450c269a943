package sources

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

const patientLake = `pipeline "p" {
  source "file-source" {
    config {
      cluster = "here"
      path    = %q
    }
  }
  sink "parquet" "lake" {
    config {
      dir          = %q
      max_file_age = "1h"
    }
  }
}
`

// The host carries 4,096 files at a time, and a file is given up only once it is durable.
func TestMoreFilesThanTheHostCarriesDoNotWaitForTheFileAge(t *testing.T) {
	t.Parallel()
	const files = 4500
	logs, lake, file := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "p.hcl")
	write := func(path, text string) {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(file, fmt.Sprintf(patientLake, logs, lake))
	for i := range files {
		write(filepath.Join(logs, fmt.Sprint(i)), fmt.Sprintln(i))
	}
	start(t, "--until-caught-up", file).Wait()
	all, different := rows(t, lake), map[string]bool{}
	for _, r := range all {
		different[string(r.Value)] = true
	}
	if len(all) != files || len(different) != files {
		t.Errorf("%d rows for %d of %d lines", len(all), len(different), files)
	}
}
