package source

import "testing"

func TestOffsetsReadBeforeALossAreNotAnnounced(t *testing.T) {
	tab, p := newTable(), partition{"t", 0}
	tab.assign(only(0))
	before := tab.tenure(p)
	tab.remove(only(0))
	tab.assign(only(0))
	announce := func(tenure uint64) bool { return tab.announce(p, tenure, modelStream(0, 1), [16]byte{1}, 1) }
	if old, current := announce(before), announce(tab.tenure(p)); old || !current {
		t.Errorf("announced: the old tenure %t, the current one %t", old, current)
	}
}
