package config

import (
	"fmt"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

func TestFileAge(t *testing.T) {
	const short, long, age = `max_ack_delay = "10s"`, `max_ack_delay = "90s"`, `max_file_age = "1m"`
	caps := sdk.Capabilities{HoldsUntilClose: true, MaxFileAge: time.Minute}
	for _, c := range []struct {
		pipeline, sink string
		origin         sdk.Origin
		want           time.Duration
		warnings       int
	}{
		{"", "", sdk.OriginReplayable, time.Minute, 0},
		{"", age, sdk.OriginReplayable, time.Minute, 0},
		{short, "", sdk.OriginReplayable, 0, 0},
		{short, age, sdk.OriginReplayable, 0, 1},
		{long, age, sdk.OriginReplayable, 0, 0},
		{"", "", sdk.OriginNonReplayable, 0, 0},
		{"", "", sdk.OriginResumable, 0, 0},
		{"", age, sdk.OriginNonReplayable, time.Minute, 0},
	} {
		text := fmt.Sprintf("pipeline \"p\" {\n%s\nsource \"queue\" {}\nsink \"lake\" \"files\" {\nconfig {\n%s\n}\n}\n}\n", c.pipeline, c.sink)
		file, diags := Load("in.hcl", []byte(text), goldenEnv())
		if len(diags) > 0 {
			t.Fatal(diags)
		}
		p := file.Pipelines[0]
		got, warnings := p.FileAge(p.Sinks[0], caps, &sdk.Capabilities{Origin: c.origin}), CheckFileAge(p, p.Sinks[0], caps)
		if got != c.want || len(warnings) != c.warnings {
			t.Errorf("%+v: %s, %v", c, got, warnings)
		}
	}
}
