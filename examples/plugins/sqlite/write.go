package main

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Open starts a session with one worker, since SQLite has one writer at a time.
func (s *sink) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	return s.sessions.Open(ctx, func() (*sinkkit.Batcher, error) {
		w := sinkkit.NewBatcher(ses, limits, sinkkit.EpochFitsRole)
		commit := func(ctx context.Context, jobs []*sinkkit.Job) error { return s.commit(ctx, w, jobs) }
		w.Run(func(ctx context.Context, q *sinkkit.Queue) error { return q.Drain(ctx, commit) })
		return w, nil
	})
}

// commit writes rows, coverage and cursors in one transaction, and only then answers.
func (s *sink) commit(ctx context.Context, w *sinkkit.Batcher, jobs []*sinkkit.Job) error {
	var batches []*sdk.Batch
	for _, j := range jobs {
		batches = append(batches, j.Batch) // the only worker gets whole batches
	}
	var receipts []sdk.Receipt
	err := s.db.transact(ctx, true, func(tx *sql.Tx, book *ledger.Tx) (err error) {
		receipts, err = book.Write(batches, func(b *sdk.Batch, rows []sdk.RowRange) error { return insert(tx, b, rows) })
		return err
	})
	if err != nil {
		return err
	}
	for _, r := range receipts {
		w.Report(r.Seq, r.Outcomes)
	}
	return nil
}

func insert(tx *sql.Tx, b *sdk.Batch, rows []sdk.RowRange) error {
	//nolint:sqlclosecheck // it is closed; the check loses sight of it in a loop over a function
	stmt, err := tx.Prepare(`insert into records (cluster, topic, incarnation, partition, ` + columns + `)
		values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) on conflict (cluster, topic, incarnation, partition, position) do nothing`)
	if err != nil {
		return err
	}
	defer stmt.Close()
	for i := range sinkkit.Rows(rows) {
		stream := b.Frame.Stream(b.Frame.StreamIndex(i))
		if _, err := stmt.Exec(streamAnd(stream, encodeRow(b, i)...)...); err != nil {
			return fmt.Errorf("insert position %d of %s: %w", b.Frame.Position(i), stream, err)
		}
	}
	return nil
}
