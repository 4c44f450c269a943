package recovery

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestOnlyTablesThatMayVaryKeepTopicsApart(t *testing.T) {
	tables := []sdk.Shape{sdk.ShapeTable}
	for name, c := range map[string]struct {
		sink  sdk.Capabilities
		apart bool
	}{
		"raw":          {sdk.Capabilities{}, false},
		"typed":        {sdk.Capabilities{Shapes: tables}, true},
		"fixed tables": {sdk.Capabilities{Shapes: tables, FixedTables: true}, false},
	} {
		if got := (Config{}).Between(sdk.Capabilities{}, c.sink).TablePerTopic; got != c.apart {
			t.Errorf("%s: TablePerTopic is %v", name, got)
		}
	}
}
