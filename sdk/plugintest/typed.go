package plugintest

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

// TypedSinkConfig is what the suite needs to know about a typed sink. The sink gets
// the contract "orders", with the primary key id (int64) and the column name (string).
type TypedSinkConfig struct {
	// Binary is the path of the program, twg-plugin-NAME.
	Binary string
	// Target makes a target that holds nothing yet. It is called once a case.
	Target func(testing.TB) TypedTarget
}

// TypedTarget is what a typed sink writes to.
type TypedTarget struct {
	// Settings lead to the target and make the sink typed, as a JSON object.
	Settings string
	// ReadBack returns each row of the table as "id=name", in any order.
	ReadBack func() ([]string, error)
	// Forbid makes the table, which exists by then, refuse rows whose name is
	// "forbidden". Nil: the table refuses nothing.
	Forbid func() error
}

var ordersContract = sdk.Contract{Name: "orders", Version: "1", PrimaryKey: []string{"id"}, Topics: []string{streamA.Topic},
	Columns: []sdk.Column{{Name: "id", Type: sdk.Type{Kind: sdk.TypeInt64}}, {Name: "name", Type: sdk.Type{Kind: sdk.TypeString}}}}

// tableRow has the fields of tabletest.Row.
type tableRow = struct {
	At              int
	Values          []any
	Delete          bool
	Unchanged       []int
	UnchangedFields []string
}

// TypedSink holds a typed sink to the protocol. Pass tabletest.Rows as encode: this
// package does not import it, so that the tests of raw plugins do not link Arrow.
func TypedSink[R ~tableRow](t *testing.T, cfg TypedSinkConfig, encode func(sdk.Contract, ...R) sdk.TableRows) {
	probe := newTypedRig(t, cfg, encode)
	if err := probe.run(typedCapabilities); err != nil {
		t.Fatal(err)
	}
	for _, c := range typedCases {
		if c.needs != nil && !c.needs(probe.caps) || c.name == "table-refuses" && probe.table.Forbid == nil {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			if err := newTypedRig(t, cfg, encode).run(c.run); err != nil {
				t.Fatalf("%v\n%s", err, c.clause)
			}
		})
	}
}
