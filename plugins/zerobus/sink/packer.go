package sink

import (
	"context"

	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/ingest"
	"github.com/twg-io/twg/sdk/sinkkit"
	"github.com/twg-io/twg/sdk/table"
)

// packer encodes rows of a job and fills one message at a time for each stream.
type packer struct {
	*job
	encoder encode.Encoder
	checker encode.Checker
	filling map[*ingest.Stream]*ingest.Message
}

func newPacker(j *job) *packer { return &packer{job: j, filling: map[*ingest.Stream]*ingest.Message{}} }

// route is the way of one span's rows to one table.
type route struct {
	*target
	stream *ingest.Stream
}

func (t *target) route(s *span) route { return route{t, t.streamFor(s.Span.Stream)} }

func (p *packer) pack(ctx context.Context) error {
	fill := p.packRecords
	if p.batch.Typed != nil {
		fill = p.packTyped
	}
	if err := fill(ctx); err != nil {
		return err
	}
	if err := p.flush(ctx); err != nil {
		return err
	}
	p.packed()
	return nil
}

func (p *packer) packRecords(ctx context.Context) error {
	for _, s := range p.spans {
		to := p.w.tables[""].route(s)
		for row := range sinkkit.Rows(s.Rows) {
			record, misfit := p.encodeRecord(to.target, row)
			if err := p.place(ctx, to, row, record, misfit); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *packer) encodeRecord(t *target, row int) ([]byte, error) {
	if t.layout != nil {
		return p.encoder.Raw(t.layout, p.batch, row)
	}
	value := p.batch.Frame.Value(row)
	return value, p.checker.Check(t.columns, value)
}

func (p *packer) packTyped(ctx context.Context) error {
	tables, err := table.Open(p.w.set.contracts, p.batch)
	for i := 0; err == nil && i < len(tables); i++ {
		err = p.packRows(ctx, tables[i])
	}
	for _, r := range p.batch.Typed.Refused {
		if err == nil && p.spanOf[r.Row] != nil {
			err = p.keep(ctx, r)
		}
	}
	return err
}

func (p *packer) packRows(ctx context.Context, rows *table.Rows) error {
	for _, s := range p.spans {
		to := p.w.tables[rows.Contract.Name].route(s)
		for _, taken := range s.Rows {
			for i, end := rows.Within(taken); i < end; i++ {
				record, misfit := p.encoder.Typed(to.layout, p.batch, rows, i)
				if err := p.place(ctx, to, rows.FrameRow(i), record, misfit); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// place queues an encoded row, or refuses its record.
func (p *packer) place(ctx context.Context, to route, row int, record []byte, misfit error) error {
	if len(record) > ingest.MaxRecordBytes {
		misfit = oversize(len(record))
	}
	if misfit != nil {
		return p.refuse(ctx, to.target, row, misfit)
	}
	m, err := p.messageFor(ctx, to, record)
	if err == nil {
		m.Add(row, record)
	}
	return err
}

// messageFor returns a message with room for a record, and sends the one that is full.
func (p *packer) messageFor(ctx context.Context, to route, record []byte) (m *ingest.Message, err error) {
	limit := min(int(p.w.set.MessageBytes), ingest.MaxRecordBytes)
	if m = p.filling[to.stream]; m != nil && m.SizeWith(record) <= limit {
		return m, nil
	}
	if m != nil {
		err = p.send(ctx, to.stream, m)
	}
	room := min(limit, p.expectedBytes(to.target, record))
	m = ingest.NewMessage(delivery{p.job, to.target}, room, room/(len(record)+4))
	p.filling[to.stream] = m
	return m, err
}

// expectedBytes guesses a message's size from its first record, to spare it growing.
func (p *packer) expectedBytes(t *target, record []byte) int {
	if t.keepsRefused() {
		return 0
	}
	return (len(record)*17/16 + 4) * p.batch.NumRows() / min(t.width, len(p.spans)) / len(p.w.tables)
}

// send counts the rows of m as open before any can be acknowledged.
func (p *packer) send(ctx context.Context, to *ingest.Stream, m *ingest.Message) error {
	p.bySpan(m.Tags(), func(s *span, n int64) { s.open.Add(n) })
	return to.Send(ctx, m)
}

func (p *packer) flush(ctx context.Context) error {
	for s, m := range p.filling {
		if err := p.send(ctx, s, m); err != nil {
			return err
		}
	}
	return nil
}
