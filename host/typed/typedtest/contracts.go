// Package typedtest has contracts for tests that should not link Arrow.
package typedtest

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Contracts judge records by their positions. Each field may be nil.
type Contracts struct {
	Outcome  func(position int64) typed.Outcome
	RowBytes func(position int64) int
	// Unknown reports that the schema of a stream cannot be had now.
	Unknown func(sdk.Stream) bool
}

// Name is that of the only contract.
const Name = "things"

// ErrRegistry is why a schema is unknown.
var ErrRegistry = errors.New("the registry is away")

type unknown struct{ stream sdk.Stream }

func (unknown) Error() string { return "unknown schema" }

// NewConverter implements typed.Contracts.
func (c Contracts) NewConverter(bool) typed.Converter { return &converter{Contracts: c} }

// Recycle implements typed.Contracts.
func (Contracts) Recycle(*sdk.Typed) {}

// Fetch implements typed.Contracts.
func (c Contracts) Fetch(_ context.Context, pending error) error {
	if c.Unknown(pending.(unknown).stream) {
		return ErrRegistry
	}
	return nil
}

// padding gives rows their size. It is never touched, so it takes no memory.
var padding [64 << 20]byte

type converter struct {
	Contracts
	outcomes []typed.Outcome
	size     int
}

func (c *converter) Fate(n int) (string, typed.Outcome) { return Name, c.outcomes[n] }

func (c *converter) Convert(v frame.View, rows []sdk.RowRange, maxBytes int) (*sdk.Typed, error) {
	out := &sdk.Typed{Tables: []sdk.TableRows{{Contract: Name}, {Contract: "padding"}}}
	c.outcomes, c.size = nil, 0
	for _, r := range rows {
		for row := r.From; row < r.To; row++ {
			if s := v.Stream(v.StreamIndex(row)); c.Unknown != nil && c.Unknown(s) {
				return nil, &typed.PendingError{Row: row, Err: unknown{s}}
			}
			if c.add(out, row, v.Position(row)); c.size > maxBytes {
				return nil, &typed.TooLargeError{Row: row, Contract: Name}
			}
		}
	}
	out.Tables[1].Arrow = padding[:c.size]
	return out, nil
}

func (c *converter) add(out *sdk.Typed, row int, position int64) {
	outcome := typed.Clean
	if c.Outcome != nil {
		outcome = c.Outcome(position)
	}
	if c.RowBytes != nil {
		c.size += c.RowBytes(position)
	}
	switch c.outcomes = append(c.outcomes, outcome); outcome {
	case typed.Clean:
		out.Tables[0].Arrow = binary.BigEndian.AppendUint32(out.Tables[0].Arrow, uint32(row))
	case typed.Refused:
		out.Refused = append(out.Refused, sdk.Refusal{Row: row, Contract: Name, Reason: sdk.RefusedByCheck, Rule: "amount", Detail: "it is negative"})
	}
}

// CleanRows are the rows of b's frame that became rows of the table.
func CleanRows(b *sdk.Batch) (rows []int) {
	if len(b.Typed.Tables) == 0 {
		return nil
	}
	for data := b.Typed.Tables[0].Arrow; len(data) > 0; data = data[4:] {
		rows = append(rows, int(binary.BigEndian.Uint32(data)))
	}
	return rows
}

// Totals sums counts by outcome, and refusals by reason instead.
func Totals(t *typed.Tables) map[string]int64 {
	out := map[string]int64{}
	for _, c := range t.Counts() {
		if c.Outcome == typed.Refused {
			out[string(c.Reason)] += c.Records
		} else {
			out[string(c.Outcome)] += c.Records
		}
	}
	return out
}
