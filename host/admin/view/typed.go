package view

// Table counts what one contract made of the records for one typed sink. The three
// outcomes add up to the records that this process has made durable there.
type Table struct {
	Sink     string `json:"sink"`
	Contract string `json:"contract"`
	Clean    int64  `json:"clean"`
	Refused  int64  `json:"refused"`
	Filtered int64  `json:"filtered"`
	// Refusals add up to Refused.
	Refusals []Refusal `json:"refusals,omitempty"`
}

// Refusal counts the records that were refused for one reason.
type Refusal struct {
	Reason  string `json:"reason"`
	Rule    string `json:"rule,omitempty"`
	Records int64  `json:"records"`
}

// Contract says where records have drifted from a contract since the host started.
type Contract struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	// NewFields have no column. AlwaysNull are columns that no row has filled.
	NewFields  []string `json:"new_fields,omitempty"`
	AlwaysNull []string `json:"always_null,omitempty"`
	// NewerSchema is the registry's latest version, if that is above the pinned one.
	NewerSchema int `json:"newer_schema_version,omitempty"`
}
