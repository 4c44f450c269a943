package typedtable

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	streamLayout  = `cluster text not null, topic text not null, incarnation text not null, partition integer not null, position bigint not null, timestamp_ms bigint not null`
	refusedLayout = `_twg_record_id uuid primary key, ` + streamLayout + `, timestamp_kind smallint not null, refused_at timestamptz not null, ` +
		`contract text not null, contract_version text not null, reason text not null, rule text not null, detail text not null, key bytea, headers bytea[], payload bytea`
	refusedColumns = `_twg_record_id, cluster, topic, incarnation, partition, position, timestamp_ms, timestamp_kind, refused_at, contract, contract_version, reason, rule, detail, key, headers, payload`
)

// refusal is a record that goes into a table's refused records.
type refusal struct {
	record
	target       *target
	reason       sdk.RefusalReason
	rule, detail string
}

func refusedByTable(r row, cause error) refusal {
	pg := serverError(cause)
	rule := cmp.Or(pg.ConstraintName, pg.ColumnName)
	if misfit, ok := errors.AsType[*misfitError](cause); ok {
		rule = misfit.column.name
	}
	return refusal{r.record(), r.target, sdk.RefusedBySink, rule, verdict.Reason(cause)}
}

// keepBytes is about how much of refused records is sent in one round trip.
const keepBytes = 256 << 10

func (w *Writer) keep(ctx context.Context, refusals []refusal) error {
	b, size, checked := &pgx.Batch{}, 0, map[*target]bool{}
	for i, r := range refusals {
		rec := sdk.RefusedRecord{ID: r.id(), Stream: r.Stream, Reason: r.reason, Rule: w.storable(r.rule), Detail: w.storable(r.detail)}
		r.Batch.Frame.Record(r.at, &rec.Record)
		r.target.queueRefused(b, &rec)
		if !checked[r.target] { // the insert has locked it
			checked[r.target] = true
			rawtable.QueueLogged(b, r.target.refusedOID)
		}
		if size += maxDetail + len(rec.Record.Key) + len(rec.Record.Value); size < keepBytes && i < len(refusals)-1 {
			continue
		}
		if err := w.conn.SendBatch(ctx, b).Close(); err != nil {
			return fmt.Errorf("keep refused records: %w", err)
		}
		b, size = &pgx.Batch{}, 0
	}
	return nil
}

// queueRefused allows for a record that is there from before a table was filled anew.
// The casts leave it to the server to report a column of another type.
func (t *target) queueRefused(b *pgx.Batch, r *sdk.RefusedRecord) {
	s, rec := r.Stream, r.Record
	b.Queue("insert into "+t.refused+" ("+refusedColumns+`)
		values ($1::uuid, $2, $3, $4, $5::integer, $6::bigint, $7::bigint, $8::smallint, now(), $9, $10, $11, $12, $13, $14::bytea, $15::bytea[], $16::bytea)
		on conflict (_twg_record_id) do update set (refused_at, contract, contract_version, reason, rule, detail) = (now(), $9, $10, $11, $12, $13)`,
		r.ID, s.Cluster, s.Topic, s.Incarnation, s.Partition, rec.Position, rec.TimestampMS, int16(rec.TimestampKind),
		t.contract.Name, t.contract.Version, string(r.Reason), r.Rule, r.Detail, rec.Key, headerArray(rec.Headers), rec.Value,
	).Exec(wantOneRow)
}

// headerArray has a row of name and value for each header, or is null.
func headerArray(headers []frame.Header) (a pgtype.Array[[]byte]) {
	for _, h := range headers {
		a.Elements = append(a.Elements, []byte(h.Name), h.Value)
	}
	if a.Valid = len(headers) > 0; a.Valid {
		a.Dims = []pgtype.ArrayDimension{{Length: int32(len(headers)), LowerBound: 1}, {Length: 2, LowerBound: 1}}
	}
	return a
}

func wantOneRow(tag pgconn.CommandTag) error {
	if tag.RowsAffected() != 1 {
		return verdict.ErrDropped
	}
	return nil
}

// tryRefused keeps a record and takes it back, so that the first real one is no
// surprise.
func (w *Writer) tryRefused(ctx context.Context, t *target) error {
	rel, err := w.usable(ctx, t.refused, allCommands)
	if err != nil {
		return err
	}
	t.refusedOID = rel.oid
	b := &pgx.Batch{}
	b.Queue("savepoint trial")
	t.queueRefused(b, &sdk.RefusedRecord{Reason: sdk.RefusedByDecoder, Record: frame.Record{Value: []byte{0, 0xff}}})
	b.Queue("rollback to trial")
	b.Queue("release trial") // a sighting needs the transaction's own id
	return sideProblem(t.refused, refusedLayout, w.conn.SendBatch(ctx, b).Close())
}

// sideProblem explains why one of twg's own tables has failed its trial. An internal error, as of a proxy, is not the table's fault.
func sideProblem(name, layout string, err error) error {
	switch {
	case err == nil:
		return nil
	case verdict.Code(err) != insufficientPrivilege && !strings.HasPrefix(verdict.Code(err), "XX") && (verdict.NeedsPerson(err) || Refuses(err)):
		return sdk.Errorf(sdk.KindFatal, "", "twg cannot use %s: %w. Rename that table, or give it these columns: %s", name, err, layout)
	}
	return fmt.Errorf("try %s: %w", name, err)
}

// storable is printable, and ASCII where the database may lack other characters.
func (w *Writer) storable(s string) string {
	if w.conn.PgConn().ParameterStatus("server_encoding") != "UTF8" {
		s = strconv.QuoteToASCII(s)
		s = s[1 : len(s)-1]
	}
	return printable(s)
}

const maxDetail = 1000

// printable bounds and escapes a text that may quote a record.
func printable(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case b.Len() >= maxDetail:
			return b.String() + "..."
		case strconv.IsPrint(r):
			b.WriteRune(r)
		default:
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}
