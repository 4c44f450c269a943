package tablefile

import (
	"bytes"
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type placedRow struct {
	N         int64    `parquet:"n,optional"`
	ID        [16]byte `parquet:"_twg_record_id"`
	Topic     string   `parquet:"_twg_topic"`
	Partition int32    `parquet:"_twg_partition"`
	Position  int64    `parquet:"_twg_position"`
	Timestamp int64    `parquet:"_twg_timestamp_ms"`
}

// Refused records leave gaps between the rows, and row groups end within their runs.
func TestEachRowHasTheOriginOfItsRecord(t *testing.T) {
	contract := sdk.Contract{Columns: []sdk.Column{{Name: "n", Type: sdk.Type{Kind: sdk.TypeInt64}}}}
	clean, batch, records := []int64{1, 2, 3, 4, 6, 8, 9}, &sdk.Batch{}, new(frame.Builder)
	rows, want := array.NewRecordBuilder(memory.DefaultAllocator, table.Schema(contract)), []placedRow{}
	for i := range int64(11) {
		row := placedRow{i, [16]byte{byte(i), 15: 1}, "topic", 5, 100 + i, 200 + i}
		records.Append(records.Stream(sdk.Stream{Topic: row.Topic, Partition: row.Partition}), &frame.Record{Position: row.Position, TimestampMS: row.Timestamp})
		if batch.IDs = append(batch.IDs, row.ID[:]...); slices.Contains(clean, i) {
			rows.Field(0).(*array.Int64Builder).Append(i)
			rows.Field(1).(*array.Int32Builder).Append(int32(i))
			rows.Field(2).AppendEmptyValue()
			rows.Field(3).AppendEmptyValue()
			want = append(want, row)
		}
	}
	batch.Frame = must(frame.Open(must(records.Encode(nil))))

	var file bytes.Buffer
	w := NewWriter(&file, contract.Columns, rawfile.Options{RowGroupRows: 3})
	must(0, w.Append(batch, table.NewRows(&contract, rows.NewRecordBatch()), 0, len(clean)))
	must(0, w.Finish(&footer.Footer{Kind: footer.Data}))
	if got := must(parquet.Read[placedRow](bytes.NewReader(file.Bytes()), int64(file.Len()))); !slices.Equal(got, want) {
		t.Errorf("read %v, want %v", got, want)
	}
}
