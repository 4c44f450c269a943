package typed

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Contracts are those of a pipeline. They are safe for concurrent use.
type Contracts interface {
	NewConverter(upsert bool) Converter
	// Fetch makes one attempt to get what a PendingError's Err asks for.
	Fetch(ctx context.Context, pending error) error
	// Recycle takes back what Convert returned.
	Recycle(*sdk.Typed)
}

// Converter serves one goroutine.
type Converter interface {
	// Convert fails with a *PendingError or a *TooLargeError.
	Convert(v frame.View, rows []sdk.RowRange, maxBytes int) (*sdk.Typed, error)
	// Fate says what the last Convert made of the nth record that it took.
	Fate(n int) (contract string, outcome Outcome)
}

// PendingError says that the schema of a record has to be fetched.
type PendingError struct {
	Row int
	Err error
}

func (e *PendingError) Error() string { return fmt.Sprintf("row %d: %v", e.Row, e.Err) }

// TooLargeError names the record with which the rows passed maxBytes.
type TooLargeError struct {
	Row      int
	Contract string
}

func (e *TooLargeError) Error() string { return fmt.Sprintf("row %d does not fit", e.Row) }
