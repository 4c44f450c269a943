package sources

import (
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/plugins/file-source/split"
)

// A preview must show the records that a run delivers. This tries every short text.
// The host only measures these fields, and cuts carriage returns off their ends.
func TestHostAndPluginSplitCSVAlike(t *testing.T) {
	var extend func(text string)
	extend = func(text string) {
		wantSameSplit(t, text+"\n")
		if len(text) < 8 {
			for _, c := range "a,\"\r\n" {
				extend(text + string(c))
			}
		}
	}
	extend("")
}

func wantSameSplit(t *testing.T, text string) {
	want, rest := value.CutRecord(text, ",")
	record, ok := split.CSV{Delimiter: ','}.Next([]byte(text))
	if !ok {
		if _, rest := value.CutRecord(text+"next", ","); rest != "" {
			t.Fatalf("%q: only the host finds a record", text)
		}
		return
	}
	got := split.CSV{Delimiter: ','}.Fields(nil, record.Value)
	same := func(got []byte, want string) bool { return strings.TrimRight(string(got), "\r") == want }
	if text[record.Len:] != rest || !slices.EqualFunc(got, want, same) {
		t.Fatalf("%q: the plugin has %q before %q, the host %q before %q", text, got, text[record.Len:], want, rest)
	}
}
