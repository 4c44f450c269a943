package config

import (
	"slices"

	"github.com/hashicorp/hcl/v2"
)

// doubt is an attribute or block whose intent is unclear: it is misspelt, misplaced,
// or has no usable value.
type doubt struct {
	name string
	line int
}

func (d *document) doubt(name string, at hcl.Range) {
	d.doubts = append(d.doubts, doubt{name, at.Start.Line})
}

// oneGate is in doubt where several sinks gate.
const oneGate = "the gating sink"

// conclusions are the diagnostics, by summary, that are drawn from other parts of
// a file, with the names of those parts.
var conclusions = map[string][]string{
	"No source":                                         {"source", "role"},
	NoSink:                                              {"sink"},
	"Second gating sink":                                {"role"},
	"Secondary without primary-raw":                     {"role", "sink"},
	"Recovery without a secondary":                      {"role", "sink", oneGate},
	"Only a secondary has buffer":                       {"role", oneGate},
	"Only a secondary has attempts":                     {"role", oneGate},
	"The gating sink must be durable":                   {"role", oneGate},
	"The gating sink lacks the capability durable":      {"role", oneGate},
	"The gating sink lacks the capability offset_store": {"role", oneGate},
	"primary-raw needs durable = true":                  {"durable"},
	noDurable:                                           {"durable"},
	"The source is not replayable":                      {"accept_loss"},
	"Unknown source in accept_loss":                     {"source"},
	"Open endpoint without a token":                     {tokenName},
	UnknownContract:                                     {"contract"},
	"Unknown registry":                                  {"registry"},
	"Unknown local":                                     {"locals"},
	"Block about a topic that is not read":              {"topics"},
	"Record larger than the budget":                     {"memory_budget"},
	"Thresholds in the wrong order":                     namesOf(flowAttributes),
}

// Roots leaves out the diagnostics that may only follow from another mistake.
func (c *Config) Roots(ds Diagnostics) Diagnostics {
	doc := c.top.doc
	if doc == nil {
		return ds
	}
	return slices.DeleteFunc(ds, func(x Diagnostic) bool {
		return slices.ContainsFunc(doc.doubts, func(d doubt) bool {
			return slices.Contains(conclusions[x.Summary], d.name) && doc.reaches(d, x.Line)
		})
	})
}

// reaches reports whether a doubt bears on a line. One inside a pipeline says
// nothing about the other pipelines.
func (d *document) reaches(x doubt, line int) bool {
	for _, p := range d.pipelines {
		if p.Start.Line <= x.line && x.line <= p.End.Line {
			return p.Start.Line <= line && line <= p.End.Line
		}
	}
	return true
}
