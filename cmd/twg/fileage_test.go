package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/sdk"
)

func TestFileAgeReachesPipelineAndPlan(t *testing.T) {
	for origin, want := range map[sdk.Origin]struct {
		age  time.Duration
		plan string
	}{
		sdk.OriginReplayable:    {time.Minute, "1m0s (max_file_age)"},
		sdk.OriginNonReplayable: {0, "10s (max_ack_delay)"},
	} {
		p := &checkedPipeline{
			Pipeline: &config.Pipeline{MaxAckDelay: 10 * time.Second},
			source:   &checkedPlugin{caps: sdk.Capabilities{Origin: origin}},
			sinks:    []checkedSink{{Sink: &config.Sink{}, plugin: &checkedPlugin{caps: sdk.Capabilities{HoldsUntilClose: true, MaxFileAge: time.Minute}}}},
		}
		if age, plan := pipelineConfig(p).FileAge, fmt.Sprint(guarantee(p)); age != want.age || !strings.Contains(plan, want.plan) {
			t.Errorf("%s: %s, %s", origin, age, plan)
		}
	}
}
