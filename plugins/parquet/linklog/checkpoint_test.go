package linklog

import (
	"slices"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
)

func TestCheckpointsGetRarerAsTheyGrow(t *testing.T) {
	for name, c := range map[string]struct {
		first, later int
		want         []uint64
	}{
		"a small state":                    {1, 0, []uint64{4, 8, 12, 16, 20, 24, 28}},
		"a large state":                    {10 * commitEntries, 0, []uint64{4, 15, 26}},
		"a large state, and large commits": {6 * commitEntries, commitEntries, []uint64{4, 9, 16, 26}},
	} {
		t.Run(name, func(t *testing.T) {
			m := disk.NewMem()
			var got []uint64
			for _, k := range append([]int{c.first}, slices.Repeat([]int{c.later}, 23)...) {
				l, _ := open(t, m.Dir()) // a new process finds the same
				mustAdd(t, l, k)
				got = append(got, l.Checkpoint())
			}
			if got = slices.Compact(got)[1:]; !slices.Equal(got, c.want) {
				t.Errorf("checkpoints at %v, want %v", got, c.want)
			}
		})
	}
}
