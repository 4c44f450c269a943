package main

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/plugintest"
)

const program = "twg-plugin-sqlite"

// TestMain lets the test's own program be the plugin, which saves a build.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == program {
		main()
		return
	}
	m.Run()
}

func TestAcceptance(t *testing.T) {
	self, err := os.Executable()
	must(t, err)
	bin := filepath.Join(t.TempDir(), program)
	must(t, os.Symlink(self, bin))
	plugintest.Sink(t, plugintest.SinkConfig{Binary: bin, Target: newTarget, Break: refuseLedger,
		Invalid: []string{`{"path":""}`, `{"path":"x.db","lock_wait":"0s"}`}})
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newTarget(t testing.TB) plugintest.Target {
	path := filepath.Join(t.TempDir(), "raw.db")
	return plugintest.Target{
		Settings: fmt.Sprintf(`{"path":%q}`, path),
		ReadBack: func() ([]plugintest.Row, error) { return readBack(t, path) },
		Touched:  func() bool { _, err := os.Stat(path); return err == nil },
	}
}

func connect(t testing.TB, path string) *sql.DB {
	db, err := sql.Open("sqlite", path+"?_pragma=busy_timeout(20000)")
	must(t, err)
	return db
}

func readBack(t testing.TB, path string) (out []plugintest.Row, _ error) {
	db := connect(t, path)
	defer db.Close()
	rows, err := db.Query(`select topic, partition, position, timestamp_ms, timestamp_kind, key, value, headers from records`)
	must(t, err)
	defer rows.Close()
	for rows.Next() {
		var r plugintest.Row
		var key, value *string
		var headers []byte
		var pairs [][][]byte
		must(t, rows.Scan(&r.Topic, &r.Partition, &r.Position, &r.TimestampMS, &r.TimestampKind, &key, &value, &headers))
		must(t, json.Unmarshal(headers, &pairs))
		for _, p := range pairs {
			r.Headers = append(r.Headers, frame.Header{Name: string(p[0]), Value: p[1]})
		}
		r.Key, r.Value = orNull(key), orNull(value)
		out = append(out, r)
	}
	return out, rows.Err()
}

func orNull(s *string) []byte {
	if s == nil {
		return nil
	}
	return []byte(*s)
}

// refuseLedger fails a transaction after its rows are in. They must be gone again.
func refuseLedger(t testing.TB, target plugintest.Target) (repair func()) {
	var set settings
	must(t, json.Unmarshal([]byte(target.Settings), &set))
	before, err := target.ReadBack()
	must(t, err)
	db := connect(t, set.Path)
	_, err = db.Exec(`create trigger broken before insert on _twg_ledger when new.key != 'opened' begin select raise(abort, 'broken'); end`)
	must(t, err)
	return func() {
		defer db.Close()
		if after, err := target.ReadBack(); err != nil || len(after) != len(before) {
			t.Errorf("%d rows after a failed transaction, %d before it (%v)", len(after), len(before), err)
		}
		_, err := db.Exec(`drop trigger broken`)
		must(t, err)
	}
}
