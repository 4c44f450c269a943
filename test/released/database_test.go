//go:build services

package released

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twg-io/twg/test/faults/table"
	"github.com/twg-io/twg/test/faults/verify"
	"github.com/twg-io/twg/test/services/postgres"
)

// database starts a server for one test, and returns its address.
func (w *world) database() string {
	w.t.Helper()
	db, err := postgres.Start(w.t.Context(), postgres.Config{})
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, db.Close()) })
	return db.DSN("")
}

func (w *world) table(dsn, name string) (out []verify.Row) {
	r := table.NewReader(dsn)
	defer r.Close()
	must(w.t, r.Rows(w.t.Context(), name, func(rows []verify.Row) { out = append(out, rows...) }))
	return out
}

func tables(w *world) store {
	dsn := w.database()
	settings := func(table string) string { return fmt.Sprintf("dsn = %q\n table = %q", dsn, table) }
	return store{"postgres", settings("orders_raw"), settings("orders_copy"), func(raw bool) []verify.Row {
		return w.table(dsn, map[bool]string{true: "orders_raw", false: "orders_copy"}[raw])
	}, func() { w.settle(dsn) }}
}

// settle waits until the server has no clients: it still commits for one that was killed.
func (w *world) settle(dsn string) {
	w.t.Helper()
	r := table.NewReader(dsn)
	defer r.Close()
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	must(w.t, r.Alone(ctx))
}

// Buffers of one byte shed everything, so that replay, windows and leases cross the
// wire too, with either store.
func TestPostgresExamples(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		for _, c := range []struct {
			name          string
			tables, lakes []string
		}{
			{"kafka-postgres", []string{"orders_raw"}, nil},
			{"raw-first", []string{"orders_raw", "orders"}, []string{"out/orders-lake"}},
			{"every-attribute", []string{"clicks"}, []string{"out/lake/orders", "out/lake/clicks"}},
		} {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				w := newWorld(t)
				dsn := w.database()
				file := r.example(w, c.name, `buffer = "64MiB"`, `buffer = "1B"`, `buffer   = "32MiB"`, `buffer = "1B"`, `"5s"`, `"50ms"`)
				for _, m := range r.upgrade() {
					want := w.produceTo("orders", "clicks")
					m.catchUp(w, file, "TWG_PG_DSN="+dsn, "TWG_PG_COPY_DSN="+dsn)
					for _, name := range c.tables {
						m.holds(w, w.table(dsn, name), want)
					}
					for _, dir := range c.lakes {
						m.holds(w, w.lake(dir), want)
					}
				}
			})
		}
	})
}

// A PostgreSQL store that a release wrote is continued.
func TestPostgresStore(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		w := newWorld(t)
		r.storedIsContinued(w, tables(w))
	})
}

func TestPostgresEpochs(t *testing.T) {
	each(t, func(t *testing.T, r *release) {
		w := newWorld(t)
		r.isFenced(w, tables(w))
	})
}
