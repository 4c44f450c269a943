package typedtable

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/sdk"
)

func versionsIn(partitions *rapid.Generator[int32]) *rapid.Generator[version] {
	n := rapid.Int64Range(0, 3)
	return rapid.Custom(func(t *rapid.T) version {
		return version{stream: sdk.Stream{Partition: partitions.Draw(t, "partition")}, position: n.Draw(t, "position"),
			timestamp: n.Draw(t, "timestamp"), timed: rapid.Bool().Draw(t, "timed"), time: n.Draw(t, "time")}
	})
}

func TestSummedDeletesBeatWhatOneOfThemDoes(t *testing.T) {
	for name, partitions := range map[string]*rapid.Generator[int32]{"own stream": rapid.Int32Range(0, 0), "others": rapid.Int32Range(1, 2)} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			each := rapid.SliceOfN(versionsIn(partitions), 2, 6).Draw(t, "deletes")
			var sum deletes
			for _, v := range each {
				sum = sum.with(v)
			}
			for _, v := range rapid.SliceOfN(versionsIn(rapid.Int32Range(0, 0)), 50, 50).Draw(t, "rows") {
				if got := sum.beat(v); got != slices.ContainsFunc(each, v.losesTo) || len(sum) > 2 {
					t.Fatalf("%+v beat %+v: %v", sum, v, got)
				}
			}
		}))
	}
}
