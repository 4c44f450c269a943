package sink

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestANewTableDoesNotTakeOverAnothersPositions(t *testing.T) {
	w, dir := world{t: t}, t.TempDir()
	put := func(name string, s sdk.Stream, topics ...string) error {
		a, c := &actor{world: w, Sink: New()}, sdk.Contract{Name: name, Columns: contractA.Columns, Topics: topics}
		settings := sdk.NewSettings(fmt.Appendf(nil, `{"dir":%q,"mode":"append","table":"{contract}"}`, dir))
		if _, diags := a.Configure(settings.WithContracts([]sdk.Contract{c, {Name: "rest", Columns: c.Columns, Topics: topics}})); diags.HasErrors() {
			t.Fatal(diags)
		}
		return a.put(c, s, 0, 1)
	}
	w.must(put("first", streamA, streamA.Topic))
	w.must(put("unrelated", sdk.Stream{Topic: "other"}, "other"))
	w.fails(put("copy", streamA, streamA.Topic), "share their positions")
	w.fails(put("copy", streamA), "create that folder")
	w.must(os.Mkdir(filepath.Join(dir, "copy"), 0o700))
	w.must(put("copy", streamA))
}
