package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
)

// checkFormats finds the contracts that would refuse all that file-source makes of CSV.
func (f *checkedFile) checkFormats(p *checkedPipeline) {
	if p.source == nil || p.source.name != "file-source" || p.contracts == nil || !p.hasTypedSink() || !p.sourceHas("format", "csv") {
		return
	}
	delivered := spec.CSV
	if p.sourceHas("csv_as", "json") {
		delivered = spec.JSON
	}
	for _, c := range p.Contracts {
		if expected := cmp.Or(c.Format, spec.JSON); expected != delivered && expected != spec.String && expected != spec.Bytes {
			f.diags = append(f.diags, p.Source.Problem("Source and contract differ in format",
				fmt.Sprintf("The source delivers %s, and contract %q reads %s. Set format = %[1]q in the contract.", delivered, c.Name, expected)))
		}
	}
}

func (p *checkedPipeline) sourceHas(setting, value string) bool {
	return slices.Contains(p.Source.Settings.Texts(setting), value)
}
