package sink

import (
	"bytes"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/merge"
	"github.com/twg-io/twg/sdk"
)

func TestTinyRowGroupsDoNotOutgrowAFile(t *testing.T) {
	bothKinds(t, func(t *testing.T, w world) {
		const rows = parquet.MaxRowGroups + 1
		settings, none := `,"row_group_rows":1`, func(int64) bool { return false }
		if w.typed {
			settings += appending + `,"table":"{contract}"`
		}
		a := w.startWith(settings, contractA, contractB)
		for i := range int64(2) {
			w.must(a.send(w.convert(full(t, streamA, sdk.Epoch{}, i*rows, (i+1)*rows), none)))
		}
		w.hasFewRowGroups()
		dir, _, err := a.open(t.Context())
		w.must(err)
		options := merge.Options{Options: testMerge.Options, MaxRows: 1 << 20, MaxBytes: 1 << 30}
		options.RowGroupRows = 1
		got(dir.Merge(t.Context(), options))
		w.hasFewRowGroups()
		w.must(w.holds(0, 2*rows))
	})
}

func (w world) hasFewRowGroups() {
	w.t.Helper()
	folder, most := map[bool]string{true: "a/"}[w.typed], 0
	for _, name := range w.names(folder) {
		if b := w.mem.Bytes(folder + name); strings.HasSuffix(name, ".parquet") {
			most = max(most, len(got(parquet.OpenFile(bytes.NewReader(b), int64(len(b)))).RowGroups()))
		}
	}
	if most < 500 || most > 1100 {
		w.t.Errorf("the most row groups in a file are %d", most)
	}
}
