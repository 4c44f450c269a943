package config

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// Asked is a pipeline with its plugins' capabilities, which are nil if a plugin
// could not be queried.
type Asked struct {
	*Pipeline
	Source, Gate *sdk.Capabilities
}

// CheckTogether checks a file's pipelines against each other. Two that split the
// same records but write to different targets would leave each target incomplete.
func CheckTogether(pipelines []Asked) Diagnostics {
	var diags Diagnostics
	for i, p := range pipelines {
		if p.Source == nil || p.Gate == nil {
			continue
		}
		for _, before := range pipelines[:i] {
			if shared := sharedWith(before, p); shared != "" {
				diags = append(diags, p.Pipeline.Source.Problem("Source shared with another pipeline", fmt.Sprintf(
					"Pipeline %q reads %s too: each record would come to only one of the two, and they write to different places. Give this one settings of its own (for Kafka: another group).",
					before.Name, shared)))
				break
			}
		}
	}
	return diags
}

// sharedWith is the first that both sources share; empty: none, or both write
// to the same place.
func sharedWith(a, b Asked) string {
	if a.Source == nil || a.Gate == nil || sameTargets(a.Gate, b.Gate) {
		return ""
	}
	for _, s := range b.Source.Shares {
		if slices.Contains(a.Source.Shares, s) {
			return s
		}
	}
	return ""
}
