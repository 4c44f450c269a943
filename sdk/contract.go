package sdk

// Contract is the table that records become, as far as a sink must know it.
type Contract struct {
	Name string `json:"name"`
	// Version changes whenever the same record could get another row or outcome.
	Version string `json:"version"`
	Doc     string `json:"doc,omitempty"`
	// Columns is empty only while a file is checked without asking the registry
	// that knows them. No session is opened then.
	Columns    []Column `json:"columns"`
	PrimaryKey []string `json:"primary_key,omitempty"`
	// EventTime names the column that decides between rows of one key.
	EventTime string `json:"event_time,omitempty"`
	// Topics are those known to use the contract. A pattern can bring more.
	Topics []string `json:"topics,omitempty"`
	// Indivisible says that a row may sum up its whole span. A sink that holds only some
	// of a span's records writes nothing of it, and answers Retryable or ends the session
	// with such an error.
	Indivisible bool `json:"indivisible,omitempty"`
}

// Column is a column of a contract, or a field of a struct.
type Column struct {
	Name     string `json:"name"`
	Type     Type   `json:"type"`
	Nullable bool   `json:"nullable,omitempty"`
	Doc      string `json:"doc,omitempty"`
	// Escapable says that a string or json column is read by people. A sink that may be unable
	// to store a character should write an escape for it rather than refuse the row.
	Escapable bool `json:"escapable,omitempty"`
}

// WithContracts returns s with the contracts of a sink's pipeline.
func (s Settings) WithContracts(contracts []Contract) Settings {
	s.contracts = contracts
	return s
}

// Contracts are those of the sink's pipeline. A sink gets typed batches if it
// answers with ShapeTable as its only shape.
func (s Settings) Contracts() []Contract { return s.contracts }
