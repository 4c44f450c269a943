//go:build services

package main

import (
	"context"
	"strings"
	"testing"
)

// A table that lacks a row, or coverage that says another number, is found.
func TestReadTableFindsWhatIsWrong(t *testing.T) {
	d, err := startDatabase(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.close)
	place := rawTable{d}
	topics := task{topics: []string{"t"}, options: options{Records: 8}}
	const rows = `insert into bench select gen_random_uuid(), 't', p, o from generate_series(0, 3) p, generate_series(0, 1) o`
	for _, c := range []struct{ name, change, wrong string }{
		{"complete", "", ""},
		{"one is missing", "delete from bench where partition = 1 and position = 1", "7 rows of 8"},
		{"one is there twice", "update bench set position = 0 where partition = 2", "twice"},
		{"one too many", "insert into bench values (gen_random_uuid(), 't', 0, 2)", "never produced"},
		{"coverage is behind", "update bench_coverage set next_position = 1 where partition = 3", "coverage is of 7 positions"},
	} {
		if err := place.prepare(t.Context(), topics); err != nil {
			t.Fatal(err)
		}
		execAll(t, d, `create table bench ("_twg_record_id" uuid primary key, topic text, partition int, position bigint)`,
			"create table bench_coverage as select p as partition, 0::bigint as from_position, 2::bigint as next_position from generate_series(0, 3) p", rows, c.change)
		_, err := place.read(t.Context(), topics)
		if c.wrong == "" && err != nil || c.wrong != "" && (err == nil || !strings.Contains(err.Error(), c.wrong)) {
			t.Errorf("%s: error %v, want %q", c.name, err, c.wrong)
		}
	}
}

func TestPeersAreMeasuredByTheirTable(t *testing.T) {
	d, err := startDatabase(t.Context(), "track_commit_timestamp")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.close)
	a := arena{database: d, records: 100}
	const rows = "insert into bench select i, repeat('x', 410) from generate_series"
	execAll(t, d, "create table bench (id int, value text)",
		rows+"(1, 5) i", rows+"(6, 20) i", rows+"(14, 84) i", rows+"(85, 97) i", "insert into bench values (98, 'cut')")
	if got, err := a.count(t.Context(), "id"); err != nil || got != (arrivals{Rows: 104, Duplicates: 7, Lost: 3}) {
		t.Errorf("counted %+v, %v", got, err)
	}
	if from, to, err := a.steadyPart(t.Context()); err != nil || from.Rows != 20 || to.Rows != 91 {
		t.Errorf("timed from %v to %v, %v", from, to, err)
	}
}

func TestCeilingsWriteTheRowsThatTwgWrote(t *testing.T) {
	d, err := startDatabase(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.close)
	execAll(t, d, "create table bench (_twg_record_id uuid primary key, partition int, position bigint, value bytea)",
		"insert into bench select gen_random_uuid(), i % 4, i / 4, int4send(i) || repeat('x', 410)::bytea from generate_series(0, 40001) i", "create table written as table bench")
	a, ceilings := &arena{database: d, records: 40002}, newCeilings()
	if err := a.keepRows(t.Context(), ceilings); err != nil {
		t.Fatal(err)
	}
	for _, c := range ceilings {
		if l, err := a.runCeiling(t.Context(), c); err != nil || l.Rate <= 0 {
			t.Fatalf("%s: %+v, %v", c.Name, l, err)
		}
		var got [4]int
		err := d.conn.QueryRow(t.Context(), `select count(*), count(distinct xmin::text), (select count(*) from pg_indexes where tablename = 'bench'),
			(select count(*) from (select `+c.columns+` from written except table bench) lacking) from bench`).Scan(&got[0], &got[1], &got[2], &got[3])
		if want := [4]int{40002, 6, 1, 0}; err != nil || got != want {
			t.Errorf("%s: rows, commits, indexes and lacking rows are %v, want %v; error %v", c.Name, got, want, err)
		}
	}
	ceilings[0].transactions[3] = nil
	if _, err := a.runCeiling(t.Context(), ceilings[0]); err == nil || !strings.Contains(err.Error(), "10000 records lost") {
		t.Errorf("without a partition: %v", err)
	}
}

func execAll(t *testing.T, d *database, statements ...string) {
	t.Helper()
	for _, sql := range statements {
		if _, err := d.conn.Exec(context.Background(), sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}
