package sdk

// Typed is what the contracts made of a batch's records. The batch's frame still
// has a row for every record, with its stream, position and timestamp, so spans,
// row ranges and ids mean what they always do. A row to take that is neither in
// Tables nor in Refused was filtered.
type Typed struct {
	// Tables has one entry for each contract that got rows. See sdk/table.
	Tables []TableRows
	// Refused ascends by row. The sink keeps these records, durably with the rows.
	Refused []Refusal
	// Whole says that the frame has the key, value and headers of every row to take,
	// not only those of the refused ones. If its table refuses a row, a sink keeps
	// that record with RefusedBySink where the batch is whole. Otherwise it answers
	// Retryable, and the span comes again whole.
	Whole bool
	// Retry marks records that the sink keeps as refused. For each that it still
	// keeps, it replaces the old outcome by the new one in one transaction. The
	// spans have no epoch and change no coverage. Such a batch is whole.
	Retry bool
}

func (t *Typed) bytes() (n int) {
	if t == nil {
		return 0
	}
	for _, rows := range t.Tables {
		n += len(rows.Arrow)
	}
	for _, r := range t.Refused {
		n += len(r.Detail)
	}
	return n
}

// Typed reports that such a sink gets typed batches: ShapeTable is its only shape.
func (c Capabilities) Typed() bool { return len(c.Shapes) == 1 && c.Shapes[0] == ShapeTable }

// TableRows are the clean rows of one contract, as an Arrow IPC stream.
type TableRows struct {
	Contract string
	Arrow    []byte
}

// Refusal says why a record became no row.
type Refusal struct {
	// Row is the record's row in the frame.
	Row      int
	Contract string
	Reason   RefusalReason
	// Rule names the column or rule at fault, if there is one.
	Rule string
	// Detail is a short sentence of printable UTF-8.
	Detail string
}

// RefusalReason is the step that refused a record.
type RefusalReason string

const (
	RefusedByDecoder    RefusalReason = "decode"
	RefusedByContract   RefusalReason = "contract"
	RefusedByCheck      RefusalReason = "dq"
	RefusedBySink       RefusalReason = "sink"
	RefusedAsOversize   RefusalReason = "oversize"
	RefusedAfterRetries RefusalReason = "retry-exhausted"
)
