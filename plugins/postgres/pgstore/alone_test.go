//go:build services

package pgstore

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

// Of two that open a new database at once, the one that waits has looked for the
// tables before the other made them. It must not believe that they are missing.
func TestTablesThatWereMadeWhileWaiting(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	a, b := pair(t, ctx)
	// b has made tables before: a type or a function that its server process looks up
	// for the first time would have it hear of the new ones by chance.
	if err := New("other", Target{Name: "public.orders"}).upgrade(ctx, b); err != nil {
		t.Fatal(err)
	}
	st := New("_twg", Target{Name: "public.orders"})
	opened := make(chan error, 1)
	err := Alone(ctx, a, func(tx pgx.Tx) error {
		go func() { opened <- st.upgrade(ctx, b) }()
		if err := untilWaitedFor(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, st.t.expand("create schema _twg;"+makeTwo+makeThree), pgx.QueryExecModeSimpleProtocol)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := <-opened; err != nil {
		t.Error(err)
	}
}

// untilWaitedFor returns once somebody waits for an advisory lock.
func untilWaitedFor(ctx context.Context, tx pgx.Tx) error {
	for waited := false; !waited; {
		if err := tx.QueryRow(ctx, "select exists (select from pg_locks where locktype = 'advisory' and not granted)").Scan(&waited); err != nil {
			return err
		}
	}
	return nil
}
