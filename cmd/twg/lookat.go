package main

import (
	"os"
	"strings"
)

// lookAt suggests commands that read a target; empty: none is known.
func lookAt(target string, typed bool) []string {
	dir, ok := strings.CutPrefix(target, "directory ")
	if !ok || !quotable(dir) {
		return nil
	}
	if typed {
		return lookAtTables(dir)
	}
	return []string{
		// A value need not be UTF-8, and decode alone fails for what is not.
		`duckdb -c "select topic, partition, position, coalesce(try(decode(value)), value::varchar) as value from read_parquet('` + dir + `/*.parquet') limit 5"`,
		`python3 -c "import pyarrow.parquet as p; print(p.read_table('` + dir + `').slice(0, 5))"`,
	}
}

func lookAtTables(dir string) (commands []string) {
	const most = 3
	folders := tableFolders(dir)
	for _, folder := range folders[:min(len(folders), most)] {
		commands = append(commands, `duckdb -c "select * from read_parquet('`+folder+`/*.parquet', union_by_name = true) limit 5"`)
	}
	return commands
}

// tableFolders are the folders of a typed directory, or the directory if it is one table.
func tableFolders(dir string) (folders []string) {
	entries, _ := os.ReadDir(dir) // it is only a hint
	for _, e := range entries {
		if name := e.Name(); e.IsDir() && name[0] != '_' && name[0] != '.' && quotable(name) {
			folders = append(folders, dir+"/"+name)
		}
	}
	if folders == nil {
		return []string{dir}
	}
	return folders
}

func quotable(path string) bool { return !strings.ContainsAny(path, "'\"\\$`\n") }
