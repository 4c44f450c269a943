package source

import "testing"

func TestNoJSONFieldHidesAnother(t *testing.T) {
	const asJSON = asCSV + `,"csv_as":"json"`
	for text, want := range map[string]string{
		"column_2,\na,b\n":            `{"column_2":"a","column_2_":"b"}`,
		",column_1\na,b\n":            `{"column_1_":"a","column_1":"b"}`,
		"column_3,column_3_\na,b,c\n": `{"column_3":"a","column_3_":"b","column_3__":"c"}`,
		",\na,b\n":                    `{"column_1":"a","column_2":"b"}`,
	} {
		scene(t, "named apart", func(t *testing.T, h *host, dir string) {
			h.open(put(t, dir, "a.log", text), asJSON).has(want)
		})
	}
	scene(t, "names that differ only in invalid bytes", func(t *testing.T, h *host, dir string) {
		h.open(put(t, dir, "a.log", "m\xb2,m\xb3\n1,2\n"), asJSON).haltsWith("two columns", "encoding")
	})
}
