package config

import (
	"cmp"

	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/twg-io/twg/host/contract/spec"
)

// delimiters refuses a contract that would cut CSV elsewhere than file-source was told to.
// Its rows could look clean, with the wrong values.
func (c *roleCheck) delimiters() {
	if c.p.Source == nil || c.p.Source.Plugin != "file-source" {
		return
	}
	set := c.p.Source.Settings
	told, headless := set.text("delimiter", ","), set.text("header", "true") == "false"
	if told == "" || set.text("format", "") != "csv" {
		return
	}
	for _, used := range c.p.Contracts {
		guesses := used.Delimiter == "" && !headless
		if used.Format == spec.CSV && !guesses && cmp.Or(used.Delimiter, ",") != told {
			c.problem(c.p.file.Contract(used.Name).place, "delimiter", "Delimiter differs from the source's",
				"Write the same delimiter here and in the source's config block.")
		}
	}
}

// text spells a setting, and is empty if that cannot be done yet.
func (s *Settings) text(name, unset string) string {
	if s.body.Attributes[name] == nil {
		return unset
	}
	v, err := convert.Convert(s.value(name), cty.String)
	if err != nil || v.IsNull() {
		return ""
	}
	return v.AsString()
}
