package sinkkit

import (
	"slices"

	"github.com/twg-io/twg/sdk"
)

// CheckUndivided returns a retryable error if rows, as Take has returned them, are only
// some of the part's, and a contract is Indivisible.
func (p *Part) CheckUndivided(contracts []sdk.Contract, rows []sdk.RowRange) error {
	if len(rows) == 0 || !slices.ContainsFunc(contracts, func(c sdk.Contract) bool { return c.Indivisible }) {
		return nil
	}
	if (&sdk.Batch{Rows: rows}).NumRows() == (&sdk.Batch{Rows: p.Rows}).NumRows() {
		return nil
	}
	return sdk.Errorf(sdk.KindRetryable, "", "another writer has counted a part of [%d,%d) of %s", p.Span.From, p.Span.Next, p.Span.Stream)
}
