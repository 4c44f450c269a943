package main

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Replay reads coverage and rows from one snapshot, which keeps no writer waiting.
func (s *sink) Replay(ctx context.Context, w sdk.Window, give func(*sdk.Batch) error) ([]sdk.Span, error) {
	framer := sinkkit.NewFramer(w.Stream, sdk.DefaultLimits, give)
	err := s.db.transact(ctx, false, func(tx *sql.Tx, book *ledger.Tx) error {
		for _, held := range book.Raw(w.Stream).Set.HeldWithin(coverage.Interval{From: w.From, Next: w.Next}) {
			if err := read(tx, w.Stream, held, framer); err != nil {
				return fmt.Errorf("replay %s: %w", w.Stream, err)
			}
		}
		return framer.Flush()
	})
	return framer.Given(), err
}

func read(tx *sql.Tx, stream sdk.Stream, held coverage.Interval, framer *sinkkit.Framer) error {
	if err := framer.Begin(held.From); err != nil {
		return err
	}
	rows, err := tx.Query(`select `+columns+ofStream+` and position >= ? and position < ? order by position`,
		streamAnd(stream, held.From, held.Next)...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		rec, id, err := decodeRow(rows)
		if err != nil {
			return err
		}
		if err := framer.Add(&rec, id); err != nil {
			return err
		}
	}
	framer.End(held.Next)
	return rows.Err()
}
