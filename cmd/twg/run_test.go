package main

import (
	"fmt"
	"testing"

	"github.com/twg-io/twg/host/pipeline"
)

func TestOnlyAFailureBeforeTheEndStopsOtherPipelines(t *testing.T) {
	for err, want := range map[error]bool{pipeline.ErrStuck: true, pipeline.ErrTopicsAbsent: false, pipeline.ErrTooManyRefused: false, pipeline.ErrBacklogGone: false} {
		if got := stopsOthers(fmt.Errorf("%w: details", err)); got != want {
			t.Errorf("%v: %t", err, got)
		}
	}
}
