package expr

import (
	"fmt"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/sdk"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// evaluation returns a function that evaluates text with the string s, and gives "error" for any.
func evaluation(env *cel.Env, text string) func(s string) string {
	env = must(env.Extend(cel.Variable("s", cel.StringType)))
	tree, issues := env.Compile(text)
	program := must(env.Program(must(tree, issues.Err())))
	return func(s string) string {
		v, _, _ := program.Eval(map[string]any{"s": s})
		if types.IsError(v) {
			return "error"
		}
		return fmt.Sprint(v)
	}
}

func TestZonedGettersAgreeWithCEL(t *testing.T) {
	for getter := range zonedGetters {
		for _, at := range []string{"2024-12-31T23:45:06.789Z", "2024-03-31T03:00:00+02:00", "1890-01-01T00:00:00Z"} {
			text := fmt.Sprintf("timestamp(%q).%s(s)", at, getter)
			ours, theirs := evaluation(must(library()), text), evaluation(must(cel.NewEnv()), text)
			for _, zone := range []string{"Europe/Berlin", "Asia/Kathmandu", "America/St_Johns", "UTC", "", "-00:30", "05:45", "+24:00", "a:b", "Berlin"} {
				if got, want := ours(zone), theirs(zone); got != want {
					t.Errorf("%s in %q: got %s, want %s", text, zone, got, want)
				}
			}
		}
	}
}

func TestAZoneIsLoadedOnce(t *testing.T) {
	hour := evaluation(must(library()), "timestamp(0).getHours(s)")
	allocations := func(zone string) float64 { return testing.AllocsPerRun(100, func() { hour(zone) }) }
	const slack = 3 // the race detector empties pools at random
	if named, utc := allocations("Europe/Lisbon"), allocations("UTC"); named > utc+slack {
		t.Errorf("%v allocations with a named zone, %v with UTC", named, utc)
	}
}

func TestTheZoneCacheIsBounded(t *testing.T) {
	c := zoneCache{byName: map[string]*time.Location{}}
	for i := range maxZones {
		c.byName[fmt.Sprint(i)] = time.UTC
	}
	if zone := must(c.load("Asia/Tokyo")); zone.String() != "Asia/Tokyo" || len(c.byName) > maxZones {
		t.Errorf("got %s, and %d zones are kept", zone, len(c.byName))
	}
}

func TestAMisspelledZoneDoesNotCompile(t *testing.T) {
	variables := []sdk.Column{{Name: "j", Type: sdk.Type{Kind: sdk.TypeJSON}}}
	for zone, valid := range map[string]bool{"'Europe/Berlin'": true, "'+01:00'": true, "j.zone": true, "": true, "'Europe/Berln'": false, "'+0100'": false, "'+25:00'": false} {
		const before = "j.times.all(t, t.getHours("
		_, err := Compile(before+zone+") > 6)", variables, sdk.Type{Kind: sdk.TypeBool})
		if (err == nil) != valid || err != nil && (err.Offset != len(before) || !strings.HasPrefix(err.Message, "unknown time zone")) {
			t.Errorf("%s: %+v", zone, err)
		}
	}
}
