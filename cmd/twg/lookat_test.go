package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestHintNamesTheFolderOfATable(t *testing.T) {
	for _, folder := range []string{"", "orders/"} {
		dir := t.TempDir()
		// The first file lies at the top even where tables have folders.
		if err := os.CopyFS(dir, fstest.MapFS{"1.parquet": {}, "_refused/2.parquet": {}, folder + "2.parquet": {}}); err != nil {
			t.Fatal(err)
		}
		if got := lookAt("directory "+dir, true); len(got) != 1 || !strings.Contains(got[0], "'"+dir+"/"+folder+"*.parquet'") {
			t.Errorf("table in %q: %q", folder, got)
		}
	}
}
