package readback

import (
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/test/faults/orders"
	"github.com/twg-io/twg/test/faults/verify"
)

type orderRow struct {
	ID        string `parquet:"id,optional"`
	State     string `parquet:"state,optional"`
	Amount    int64  `parquet:"amount,optional"`
	Note      string `parquet:"note,optional"`
	Other     string `parquet:"other,optional"`
	Partition int32  `parquet:"_twg_partition"`
	Position  int64  `parquet:"_twg_position"`
}

// Orders reads the rows of a typed directory, as a reader with a glob sees them.
func Orders(dir string) (out []orders.Row, err error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.parquet"))
	for _, path := range paths {
		rows, err := parquet.ReadFile[orderRow](path)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
		for _, r := range rows {
			out = append(out, r.order())
		}
	}
	return out, err
}

func (r orderRow) order() orders.Row {
	other := struct{ Note string }{r.Note}
	_ = json.Unmarshal([]byte(r.Other), &other) // a note that cannot be read shows as a wrong row
	return orders.Row{Place: verify.Place{Partition: r.Partition, Position: r.Position}, ID: r.ID, State: r.State, Amount: r.Amount, Note: other.Note}
}
