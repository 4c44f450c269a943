package main

import (
	"fmt"
	"strings"
)

// orderColumns are those that the product makes of the bench's contract. The first
// orderFields of them are the record's fields, in its order.
var orderColumns = []struct{ name, kind string }{
	{"id", "bigint"}, {"customer", "bigint"}, {"quantity", "bigint"}, {"price", "float8"}, {"paid", "boolean"}, {"ordered_at", "timestamptz"},
	{"channel", "text"}, {"city", "text"}, {"email", "text"}, {"session", "text"}, {"item", "text"}, {"note", "text"}, {"other", "jsonb"},
	{"_twg_record_id", "uuid"}, {"_twg_cluster", "text"}, {"_twg_topic", "text"}, {"_twg_incarnation", "text"},
	{"_twg_partition", "integer"}, {"_twg_position", "bigint"}, {"_twg_timestamp_ms", "bigint"},
}

const (
	orderFields = 12
	stageTable  = "stage"
)

func ordersSQL(table string) string {
	var columns []string
	for _, c := range orderColumns {
		columns = append(columns, c.name+" "+c.kind)
	}
	return fmt.Sprintf("create table %[1]s (%[2]s, primary key (id)); create temporary table %[3]s (%[2]s) on commit delete rows", table, strings.Join(columns, ", "), stageTable)
}

// upsertSQL moves the staged rows into the table. It sorts them only if a key repeats.
func upsertSQL(table string, repeats bool) string {
	var set []string
	for _, c := range orderColumns[1:] {
		set = append(set, c.name+" = excluded."+c.name)
	}
	rows := "select * from " + stageTable
	if repeats {
		rows = "select distinct on (id) * from " + stageTable + " order by id, _twg_position desc"
	}
	return fmt.Sprintf("insert into %s %s on conflict (id) do update set %s", table, rows, strings.Join(set, ", "))
}
