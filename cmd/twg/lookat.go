package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// lookAt suggests commands that read a target; empty: none is known.
func lookAt(target string, typed bool) []string {
	dir, ok := strings.CutPrefix(target, "directory ")
	if !ok || strings.ContainsAny(dir, "'\"\\$`\n") {
		return nil
	}
	if typed {
		return []string{`duckdb -c "select * from read_parquet('` + tableFiles(dir) + `', union_by_name = true) limit 5"`}
	}
	return []string{
		// A value need not be UTF-8, and decode alone fails for what is not.
		`duckdb -c "select topic, partition, position, coalesce(try(decode(value)), value::varchar) as value from read_parquet('` + dir + `/*.parquet') limit 5"`,
		`python3 -c "import pyarrow.parquet as p; print(p.read_table('` + dir + `').slice(0, 5))"`,
	}
}

// tableFiles is the pattern for a directory that is one typed table, or has a folder for each.
func tableFiles(dir string) string {
	entries, _ := os.ReadDir(dir) // it is only a hint
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return filepath.Ext(e.Name()) == ".parquet" }) {
		return dir + "/*.parquet"
	}
	return dir + "/[a-zA-Z0-9~]*/*.parquet"
}
