package contract

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// Outcome is what became of a record. Each has exactly one.
type Outcome string

const (
	Clean    Outcome = "clean"
	Refused  Outcome = "refused"
	Filtered Outcome = "filtered"
)

// Fate is the outcome of one record under a contract, numbered as in Set.Tables.
type Fate struct {
	Contract int32
	Outcome  Outcome
}

// Tally is what records are counted by. Reason and Rule are those of a refusal.
type Tally struct {
	Contract string
	Outcome  Outcome
	Reason   sdk.RefusalReason
	Rule     string
}

// Counts add up to the number of records.
type Counts map[Tally]int

// Of counts the records with an outcome.
func (c Counts) Of(o Outcome) (sum int) {
	for t, n := range c {
		if t.Outcome == o {
			sum += n
		}
	}
	return sum
}

// PendingError says that schemas must be fetched first. Row is the first record
// that waits; Err joins the decoders' errors for all of them.
type PendingError struct {
	Row int
	Err error
}

func (e *PendingError) Error() string { return e.Err.Error() }
func (e *PendingError) Unwrap() error { return e.Err }

// TooLargeError names the record with which the rows were found to pass MaxBytes.
type TooLargeError struct {
	Row      int
	Contract string
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("the rows of contract %q are too large for one batch at record %d", e.Contract, e.Row)
}

// verdict is why a record is not clean; nil says that it is.
type verdict struct {
	reason sdk.RefusalReason
	rule   string
	err    error
	text   string
	waits  bool
}

// detail is spelled once, as many records may share a verdict.
func (v *verdict) detail() string {
	if v.text == "" {
		v.text = printable(v.err.Error())
	}
	return v.text
}

var filtered = &verdict{}

func refuse(reason sdk.RefusalReason, rule string, err error) *verdict {
	if errors.Is(err, value.ErrTooLarge) || errors.Is(err, column.ErrTooLarge) {
		reason = sdk.RefusedAsOversize
	}
	return &verdict{reason: reason, rule: rule, err: err, waits: errors.Is(err, value.ErrPending)}
}

func (v *verdict) pending() bool { return v != nil && v.waits }

// printable copies text that may come from a record, short and safe for a terminal.
func printable(s string) string {
	const limit = 400
	var b strings.Builder
	b.Grow(min(len(s), limit))
	for _, r := range s {
		switch {
		case b.Len() >= limit:
			return b.String() + "..."
		case unicode.IsGraphic(r):
			b.WriteRune(r)
		default:
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}
