package trail

import "testing"

func TestOnlyWhatQuotesARecordMayBeEscaped(t *testing.T) {
	for _, c := range (Trail{Audit: true}).Contract().Columns {
		if c.Escapable != (c.Name == "detail" || c.Name == "headers") {
			t.Errorf("%s: escapable is %t", c.Name, c.Escapable)
		}
	}
}
