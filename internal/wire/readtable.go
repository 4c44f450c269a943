package wire

import (
	"context"
	"io"
	"slices"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

const (
	opReadTable = "read table"
	// valuesAtOnce is about how many values travel in one message.
	valuesAtOnce = 4096
)

var errReadsNone = sdk.Errorf(sdk.KindFatal, opReadTable, "this sink cannot read its tables")

func (s sinkServer) ReadTable(q *twgpb.ReadTableRequest, stream twgpb.Sink_ReadTableServer) error {
	reader, ok := s.sink.(sdk.TableReader)
	if !ok {
		return toStatus(errReadsNone)
	}
	out := valueSender{stream: stream}
	query := sdk.TableQuery{Contract: q.Contract, Columns: q.Columns, NotNull: q.NotNull, Since: fromMicros(q.SinceUs)}
	if err := reader.ReadTable(stream.Context(), query, out.add); err != nil {
		return toStatus(err)
	}
	return out.flush()
}

type valueSender struct {
	stream twgpb.Sink_ReadTableServer
	values []string
}

func (s *valueSender) add(row []string) error {
	for _, v := range row {
		s.values = append(s.values, text(v))
	}
	if len(s.values) < valuesAtOnce {
		return nil
	}
	return s.flush()
}

func (s *valueSender) flush() error {
	m := &twgpb.TableValues{Values: s.values}
	s.values = nil
	return s.stream.Send(m)
}

// ReadTable fails without the capability reads_tables.
func (c sinkClient) ReadTable(ctx context.Context, q sdk.TableQuery, f func([]string) error) error {
	if !c.caps.ReadsTables {
		return errReadsNone
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := twgpb.NewSinkClient(c.c.conn).ReadTable(ctx, &twgpb.ReadTableRequest{Contract: q.Contract, Columns: q.Columns, NotNull: q.NotNull, SinceUs: toMicros(q.Since)})
	if err != nil {
		return fromStatus(opReadTable, err)
	}
	return receiveRows(stream, len(q.Columns), f)
}

func receiveRows(stream twgpb.Sink_ReadTableClient, width int, f func([]string) error) error {
	for {
		m, err := stream.Recv()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return fromStatus(opReadTable, err)
		case width == 0 || len(m.Values)%width != 0:
			return violation("%d values are no rows of %d columns", len(m.Values), width)
		}
		for row := range slices.Chunk(m.Values, width) {
			if err := f(row); err != nil {
				return err
			}
		}
	}
}
