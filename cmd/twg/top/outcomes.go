package top

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/twg-io/twg/host/admin/view"
)

// outcomes says what became of a table's records, and why some were refused.
func outcomes(t view.Table) []string {
	parts := []string{fmt.Sprintf("%s in %s", clean(cmp.Or(t.Contract, "no contract")), clean(t.Sink)),
		count(t.Clean) + " clean", count(t.Filtered) + " filtered", count(t.Refused) + " refused"}
	for _, r := range t.Refusals {
		parts = append(parts, clean(strings.Join(words(r.Reason, r.Rule), " "))+": "+count(r.Records))
	}
	return parts
}
