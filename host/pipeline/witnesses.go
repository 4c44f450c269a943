package pipeline

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twg-io/twg/sdk"
)

const keptWitnesses = 512

// witnesses are revoked streams that no other host will start, such as finished files.
// A store that falls back loses its latest writes, so those written last suffice to show it.
type witnesses map[sdk.Stream]acknowledged

func (w witnesses) add(streams []*stream) {
	for _, st := range streams {
		if st.run != 0 && st.lastReceipt > 0 {
			w[st.key] = st.acknowledged()
		}
	}
	if len(w) > 2*keptWitnesses {
		w.trim()
	}
}

func (w witnesses) trim() {
	latestFirst := slices.SortedFunc(maps.Values(w), func(a, b acknowledged) int { return cmp.Compare(b.receipt, a.receipt) })
	for _, r := range latestFirst[keptWitnesses:] {
		delete(w, r.stream)
	}
}
