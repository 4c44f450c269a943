//go:build services

package operator

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

func TestAGroupMovesToAnotherCluster(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ settings, says, want string }{
		"adopted":   {`adopt_offsets = ["any"]`, "continuing at the offsets", "a b c d"},
		"not asked": {"", "adopt_offsets continues at them", "a a b b c d"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, from(topic, table, lake))
			w.source.add("a", "b")
			w.sh(catchUp, 0)
			next := topicWith(c.settings)(w)
			next.add("a", "b", "c")
			w.moveTo(next)
			w.sh(catchUp, 0, c.says)
			next.add("d")
			w.sh(catchUp, 0)
			w.want(c.want)
		})
	}
}

// moveTo copies the group's offsets with their metadata, and edits the pipeline file.
func (w *world) moveTo(next source) {
	held, err := kadm.NewClient(w.source.client).FetchOffsets(w.t.Context(), "g")
	w.must(err)
	w.must(kadm.NewClient(next.client).CommitAllOffsets(w.t.Context(), "g", held.Offsets()))
	w.edit(w.source.block, next.block)
}
