package rawread

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// page is how many rows one statement asks for. What they hold is not kept: a
// frame is cut, and handed on, as soon as it is full.
const page = 8192

// ByKey makes the transaction's queries walk along the key, however little the
// server knows of the table: sorting would read a whole window for each page.
const ByKey = "set local enable_sort = off; set local enable_bitmapscan = off; set local enable_seqscan = off"

// Reader reads one stream's rows through one connection, in the transaction
// that is open there. It is not safe for concurrent use, and reuses its memory
// for every batch.
type Reader struct {
	conn   *pgconn.PgConn
	sql    string
	stream sdk.Stream
	prefix uint16

	framer *sinkkit.Framer
	at     int64 // behind the last row
	rec    frame.Record
}

// New returns a reader of a table, which is quoted.
func New(conn *pgconn.PgConn, table string, stream sdk.Stream, framer *sinkkit.Framer) *Reader {
	return &Reader{conn: conn, stream: stream, prefix: Prefix(stream), framer: framer,
		sql: "select " + columns + " from " + table + ` where "_twg_record_id" between $1 and $2 and "cluster" = $3 and "topic" = $4 and "incarnation" = $5 and "partition" = $6` +
			fmt.Sprintf(` order by "_twg_record_id" limit %d`, page)}
}

// Read gives batches whose spans join and make up i, with the rows that are in it.
func (r *Reader) Read(ctx context.Context, i coverage.Interval) error {
	r.at = i.From
	err := r.framer.Begin(i.From)
	for n := page; n == page && err == nil; {
		n, err = r.page(ctx, coverage.Interval{From: r.at, Next: i.Next})
	}
	if err != nil {
		return err
	}
	r.framer.End(i.Next)
	return r.framer.Flush()
}

// page reads the first rows of i and returns how many there were.
func (r *Reader) page(ctx context.Context, i coverage.Interval) (n int, err error) {
	if i.Empty() {
		return 0, nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	first, last := First(r.prefix, i.From), Last(r.prefix, i.Next-1)
	args := [][]byte{first[:], last[:], []byte(r.stream.Cluster), []byte(r.stream.Topic), []byte(r.stream.Incarnation), be.AppendUint32(nil, uint32(r.stream.Partition))}
	types := []uint32{2950, 2950, 25, 25, 25, 23} // uuid, text, int4
	rows := r.conn.ExecParams(ctx, r.sql, args, types, inBinary(len(args)), inBinary(numColumns))
	for rows.NextRow() {
		if err = r.row(rows.Values()); err != nil {
			cancel() // closes the connection; else Close would read the rest of the page
			break
		}
		n++
	}
	_, cerr := rows.Close()
	if err == nil {
		err = cerr
	}
	return n, err
}

func inBinary(n int) []int16 {
	out := make([]int16, n)
	for i := range out {
		out[i] = 1
	}
	return out
}

func (r *Reader) row(cols [][]byte) error {
	id, err := decode(cols, &r.rec)
	if err != nil {
		return err
	}
	p := r.rec.Position
	if p < r.at || uint64(p)|uint64(r.prefix)<<48 != be.Uint64(id) {
		return sdk.Errorf(sdk.KindFatal, "", "record %x has position %d: a position is there twice, or the id is another record's; a person has to look at the table", id, p)
	}
	r.at = p + 1
	return r.framer.Add(&r.rec, id)
}
