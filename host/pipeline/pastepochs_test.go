package pipeline

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestPastEpochsKeepTheLatestStreams(t *testing.T) {
	const last = 2*keptEpochs + 5
	p := newPastEpochs()
	for i := range int32(last + 1) {
		p.put(sdk.Stream{Partition: i}, sdk.Epoch{Number: 1})
	}
	p.put(sdk.Stream{Partition: last - 10}, sdk.Epoch{Number: 2})
	p.put(sdk.Stream{Partition: last - 11}, sdk.Epoch{Number: 2})
	p.forget(sdk.Stream{Partition: last - 11})
	for partition, want := range map[int32]sdk.Epoch{0: {}, last - keptEpochs: {Number: 1}, last - 11: {}, last - 10: {Number: 2}, last: {Number: 1}} {
		if got, ok := p.get(sdk.Stream{Partition: partition}); got != want || ok == want.IsZero() {
			t.Errorf("stream %d has epoch %v (%t), want %v", partition, got, ok, want)
		}
	}
}
