package encode

import (
	"bytes"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

var anyBytes = rapid.OneOf(rapid.Just[[]byte](nil), rapid.SliceOf(rapid.Byte()), rapid.SliceOfN(rapid.Just[byte]('x'), 110, 140))

func drawBatch(t *rapid.T) *sdk.Batch {
	var b frame.Builder
	for range rapid.IntRange(1, 5).Draw(t, "records") {
		r := frame.Record{Position: rapid.Int64Min(0).Draw(t, "position"), TimestampMS: rapid.Int64().Draw(t, "time"),
			Key: anyBytes.Draw(t, "key"), Value: anyBytes.Draw(t, "value")}
		for range rapid.IntRange(0, 2).Draw(t, "headers") {
			r.Headers = append(r.Headers, frame.Header{Name: string(anyBytes.Draw(t, "name")), Value: anyBytes.Draw(t, "header")})
		}
		b.Append(b.Stream(rapid.SampledFrom([]sdk.Stream{{Topic: "a"}, {Cluster: "c", Topic: "b", Partition: 300}, {Topic: "\xff"}}).Draw(t, "stream")), &r)
	}
	encoded, _ := b.Encode(nil)
	v, err := frame.Open(encoded)
	if err != nil {
		t.Fatal(err)
	}
	return &sdk.Batch{Frame: v, IDs: rapid.SliceOfN(rapid.Byte(), 16*v.NumRecords(), 16*v.NumRecords()).Draw(t, "ids")}
}

// drawColumns are the usual ones with other numbers, of which one may be stricter.
func drawColumns(t *rapid.T) (columns []delta.Column, usual bool) {
	columns = Raw().Table("t").Columns
	var all []*delta.Column
	for i := range columns {
		columns[i].Position, all = 3*(len(columns)-i), append(all, &columns[i])
	}
	header := columns[rawHeaders].Type.Elem.Fields
	c := rapid.SampledFrom(append(all, &header[0], &header[1])).Draw(t, "column")
	switch change := rapid.IntRange(0, 2).Draw(t, "change"); {
	case change == 1:
		c.NotNull = true
	case change == 2 && c.Type.Kind == delta.Binary:
		c.Type.Kind = delta.String
	case change == 2 && c.Type.Kind.Bits() > 0:
		c.Type.Kind = delta.Byte
	default:
		return columns, true
	}
	return columns, false
}

func TestRawRowsAreTheSameWithAndWithoutCells(t *testing.T) {
	var e Encoder
	rapid.Check(t, func(t *rapid.T) {
		columns, usual := drawColumns(t)
		l, err := Raw().Bind(columns, Proto)
		if err != nil || usual && !l.takesAnyRecord {
			t.Fatalf("the usual table needs cells, or: %v", err)
		}
		b, withCells := drawBatch(t), &Layout{encoding: Proto, fields: l.fields}
		for i := range b.Frame.NumRecords() {
			got, gotErr := e.Raw(l, b, i)
			want, wantErr := new(Encoder).Raw(withCells, b, i)
			if fmt.Sprint(gotErr) != fmt.Sprint(wantErr) || gotErr == nil && !bytes.Equal(got, want) {
				t.Fatalf("row %d: %x (%v), with cells %x (%v)", i, got, gotErr, want, wantErr)
			}
		}
	})
}
