package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// queueCursors stores a change's cursors and removes those below the newest
// one that the coverage reaches without a hole.
func (st *Store) queueCursors(b *pgx.Batch, c *Change) {
	if len(c.Cursors) == 0 {
		return
	}
	for _, k := range c.Cursors {
		b.Queue("insert into "+st.t.cursors+" (stream, position, token, crc) values ($1, $2, $3, $4) on conflict (stream, position) do update set token = excluded.token, crc = excluded.crc",
			c.State.id, k.Position, notNull(k.Token), cursorSum(c.State.Stream, k))
	}
	all := c.State.set.Clone()
	for _, i := range c.after {
		all.AddHeld(i)
	}
	b.Queue("delete from "+st.t.cursors+" where stream = $1 and position < (select max(position) from "+st.t.cursors+" where stream = $1 and position <= $2)",
		c.State.id, all.FirstHole())
}

func notNull(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// Cursors returns, for each stream that has one, the newest cursor at or below
// its contiguous frontier in lane raw.
func (st *Store) Cursors(ctx context.Context, conn *pgx.Conn, streams []sdk.Stream) ([]sdk.Cursor, error) {
	streams = distinct(streams)
	var out []sdk.Cursor
	err := inTx(ctx, conn, func(tx pgx.Tx) error {
		found, err := st.find(ctx, tx, streams, forShare) // so that coverage and cursors are of one moment
		if err != nil {
			return err
		}
		sets, err := st.readRaw(ctx, tx, found)
		if err != nil {
			return err
		}
		b := keyedBatch()
		for _, k := range streams {
			if s, ok := found[k]; ok {
				st.queueCursor(b, k, s.id, sets[s.id], &out)
			}
		}
		return tx.SendBatch(ctx, b).Close()
	})
	if err != nil {
		return nil, fmt.Errorf("read cursors: %w", err)
	}
	return out, nil
}

// queueCursor appends a stream's cursor to out, if it has one.
func (st *Store) queueCursor(b *pgx.Batch, k sdk.Stream, id streamID, set *coverage.Set, out *[]sdk.Cursor) {
	b.Queue("select position, token, crc from "+st.t.cursors+" where stream = $1 and position <= $2 order by position desc limit 1", id, set.FirstHole()).Query(func(rows pgx.Rows) error {
		c := sdk.Cursor{Stream: k}
		var crc int32
		_, err := pgx.ForEachRow(rows, []any{&c.Position, &c.Token, &crc}, func() error {
			if crc != cursorSum(k, c) {
				return st.damaged(st.t.cursors, id, k, fmt.Sprintf("of position %d", c.Position), "")
			}
			*out = append(*out, c)
			return nil
		})
		return err
	})
}
