package plugintest

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestOneBatchMayCrossLost(t *testing.T) {
	stream := sdk.Stream{Topic: "t"}
	e := newEvents()
	e.runs[1] = &run{stream: stream}
	e.Lost([]uint64{1})
	for from, breaks := range []bool{false, true} {
		e.span(sdk.Span{Stream: stream, Run: 1, From: int64(from), Next: int64(from) + 1}, map[sdk.Stream]sdk.Span{})
		if (e.broken != nil) != breaks {
			t.Errorf("batch %d after Lost: %v", from+1, e.broken)
		}
	}
}
