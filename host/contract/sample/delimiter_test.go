package sample

import (
	"strings"
	"testing"
)

func TestQuotedTextDoesNotDecideTheDelimiter(t *testing.T) {
	const delimiters = "\t;,|"
	for _, shape := range []string{
		`"id"#"name"#"address"` + strings.Repeat("\n\"1\"#\"Ann\"#\"Main St 1~ Apt 2\nSpringfield~ IL\"", 20),
		"id#address" + strings.Repeat("\n1#\"a~b~c\nd~e~f\ng~h~i\"", 20),
		"Title\nid#address" + strings.Repeat("\n1#\"a~b~c\nd~e~f\"", 20),
		"address#id" + strings.Repeat("\n\"a~b~c\nd~e~f\"#1", 20),
		"id#note\n1#a~\"b" + strings.Repeat("\n2#c", 300),
		"id#note\n1#a~\"b" + strings.Repeat("\n2#c", 300) + "\n3#5\"\n4#d",
		"id#address#n" + strings.Repeat("\n1#\"a~b\nc~d\ne~f\ng~h\"#5", headLines),
	} {
		for _, outer := range delimiters {
			for _, inner := range strings.ReplaceAll(delimiters, string(outer), "") {
				text := strings.NewReplacer("#", string(outer), "~", string(inner)).Replace(shape)
				if got := guessDelimiter(text); got != outer {
					t.Errorf("%.60q: got %q, want %q", text, got, outer)
				}
			}
		}
	}
}
