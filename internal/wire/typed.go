package wire

import (
	"slices"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

// toTyped leaves out the rows themselves, which travel in the payload.
func toTyped(t *sdk.Typed) *twgpb.Typed {
	return &twgpb.Typed{Tables: each(t.Tables, toTableRows), Refused: each(t.Refused, toRefusal), Whole: t.Whole, Retry: t.Retry}
}

func toTableRows(t sdk.TableRows) *twgpb.TableRows {
	return &twgpb.TableRows{Contract: t.Contract, Length: uint32(len(t.Arrow))}
}

func toRefusal(r sdk.Refusal) *twgpb.Refusal {
	return &twgpb.Refusal{Row: uint32(r.Row), Contract: r.Contract, Reason: string(r.Reason), Rule: text(r.Rule), Detail: []byte(r.Detail)}
}

func fromRefusal(r *twgpb.Refusal) sdk.Refusal {
	return sdk.Refusal{Row: int(r.Row), Contract: r.Contract, Reason: sdk.RefusalReason(r.Reason), Rule: r.Rule, Detail: string(r.Detail)}
}

// splitPayload returns the typed part of a batch, if it has one, and its frame. The
// frame keeps the payload's capacity, so recycling it recycles all.
func splitPayload(b *twgpb.SinkBatch) (*sdk.Typed, []byte, error) {
	switch {
	case b.Shape == twgpb.Shape_SHAPE_RAW || b.Shape == twgpb.Shape_SHAPE_UNSPECIFIED:
		return nil, b.Payload, nil
	case b.Shape == twgpb.Shape_SHAPE_TABLE && b.Typed != nil:
		return fromTyped(b.Typed, b.Payload)
	}
	return nil, nil, violation("batch %d has shape %d, which was not agreed on", b.Seq, b.Shape)
}

func fromTyped(t *twgpb.Typed, payload []byte) (*sdk.Typed, []byte, error) {
	out := &sdk.Typed{Tables: make([]sdk.TableRows, len(t.Tables)), Refused: each(t.Refused, fromRefusal), Whole: t.Whole, Retry: t.Retry}
	for i, rows := range slices.Backward(t.Tables) {
		at := int64(len(payload)) - int64(rows.Length)
		if at < 0 {
			return nil, nil, violation("the rows of contract %q are longer than the payload", rows.Contract)
		}
		out.Tables[i] = sdk.TableRows{Contract: rows.Contract, Arrow: slices.Clip(payload[at:])}
		payload = payload[:at]
	}
	return out, payload, nil
}

func checkRefusals(b *sdk.Batch) error {
	if b.Typed == nil {
		return nil
	}
	last := -1
	for _, r := range b.Typed.Refused {
		if r.Row <= last || r.Row >= records(b.Frame) {
			return violation("batch %d refuses row %d after row %d, and has %d rows", b.Seq, r.Row, last, records(b.Frame))
		}
		last = r.Row
	}
	return nil
}
