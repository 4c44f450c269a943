package sink

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestAJobWeighsItsSpansButAlwaysFitsAlone(t *testing.T) {
	w := &writer{set: &settings{Streams: 1, FlightBytes: 1 << 20}}
	for spans, want := range map[int]int64{99: 100 << 10, 5000: 1 << 20} {
		if got := newJob(w, &sdk.Batch{Spans: make([]sdk.Span, spans)}, nil).weight; got != want {
			t.Errorf("%d spans weigh %d, want %d", spans, got, want)
		}
	}
}
