package refusals

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// Everything is all positions of a stream.
var Everything = coverage.Interval{Next: sdk.MaxPosition}

// List calls f for the records in a folder that match q.
func List(ctx context.Context, folder parts.Folder, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	index := &parts.Index{Folder: folder}
	if err := index.Reload(ctx, math.MaxUint64); err != nil {
		return err
	}
	for _, s := range index.Streams() {
		if !either(q.Topic, s.Topic) {
			continue
		}
		_, err := Scan(ctx, index, s, positionsOf(q), func(r *sdk.RefusedRecord) error {
			if !matches(q, r) {
				return nil
			}
			return f(r)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// positionsOf uses that a record's id contains its position.
func positionsOf(q sdk.RefusedQuery) coverage.Interval {
	if q.ID == [16]byte{} {
		return Everything
	}
	p := int64(binary.BigEndian.Uint64(q.ID[:]) & (1<<48 - 1))
	return coverage.Interval{From: p, Next: p + 1}
}

func matches(q sdk.RefusedQuery, r *sdk.RefusedRecord) bool {
	return either(q.ID, r.ID) && either(q.Contract, r.Contract) && either(q.Reason, r.Reason) && either(q.Rule, r.Rule) && !r.RefusedAt.Before(q.Since)
}

// either reports that nothing is wanted, or what there is.
func either[T comparable](want, got T) bool { return cmp.Or(want, got) == got }

// Scan calls f for a stream's records in an interval, ascending, and returns the spans
// that the files stood for. It follows files that are merged meanwhile.
func Scan(ctx context.Context, index *parts.Index, s sdk.Stream, in coverage.Interval, f func(*sdk.RefusedRecord) error) (read []footer.Span, err error) {
	for pieces := index.Within(s, in); len(pieces) > 0 && err == nil; {
		p := pieces[0]
		if err = Read(ctx, index, s, p, f); errors.Is(err, parts.ErrGone) {
			err = index.Reload(ctx, math.MaxUint64)
			pieces = index.Within(s, coverage.Interval{From: p.From, Next: in.Next})
		} else {
			read, pieces = append(read, footer.Span{Stream: s, Interval: p.Interval}), pieces[1:]
		}
	}
	return read, err
}

// Read calls f for the records of one piece, ascending.
func Read(ctx context.Context, index *parts.Index, s sdk.Stream, p parts.Piece, f func(*sdk.RefusedRecord) error) error {
	file, err := index.Open(p.Part)
	if err != nil {
		return err
	}
	defer file.Close()
	rows, err := rawfile.OpenFile(file, file.Size())
	if err != nil {
		return index.Folder.Damaged(p.Part, err)
	}
	var callers error
	err = rows.Rows(ctx, s, p.Interval, func(record *frame.Record, id []byte) error {
		r, err := decode(s, *record, id)
		if err == nil {
			callers = f(r)
		}
		return cmp.Or(callers, err)
	})
	return cmp.Or(callers, index.Folder.Damaged(p.Part, err))
}

func decode(s sdk.Stream, r frame.Record, id []byte) (*sdk.RefusedRecord, error) {
	var n note
	last := len(r.Headers) - 1
	if last < 0 || r.Headers[last].Name != header || json.Unmarshal(r.Headers[last].Value, &n) != nil {
		return nil, fmt.Errorf("position %d of %s does not say why it was refused", r.Position, s)
	}
	r.Headers, r.TimestampKind = r.Headers[:last], n.TimestampKind
	return &sdk.RefusedRecord{ID: [16]byte(id), Stream: s, Record: r, RefusedAt: n.At,
		Contract: n.Contract, Version: n.Version, Reason: n.Reason, Rule: n.Rule, Detail: n.Detail}, nil
}
