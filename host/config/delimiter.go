package config

import (
	"cmp"

	"github.com/zclconf/go-cty/cty"

	"github.com/twg-io/twg/host/contract/spec"
)

// delimiters refuses a contract that would cut CSV elsewhere than file-source was told to.
// Its rows could look clean, with the wrong values.
func (c *roleCheck) delimiters() {
	if c.p.Source == nil || c.p.Source.Plugin != "file-source" {
		return
	}
	told := c.p.Source.Settings.Texts("delimiter")
	headless := c.p.Source.Settings.value("header").RawEquals(cty.False)
	for _, used := range c.p.Contracts {
		guesses := used.Delimiter == "" && !headless
		if len(told) == 1 && used.Format == spec.CSV && !guesses && cmp.Or(used.Delimiter, ",") != told[0] {
			c.problem(c.p.file.Contract(used.Name).place, "delimiter", "Delimiter differs from the source's",
				"Write the same delimiter here as in the source's config block.")
		}
	}
}
