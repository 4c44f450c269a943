package config

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// CheckStuck warns where a gating sink may take longer to answer than stuck_warn.
// If the sink has not said how long that is, its timeout settings decide.
func CheckStuck(p *Pipeline, s *Sink, said sdk.AnswerTime, schema []sdk.Attribute, settings sdk.Settings) (diags Diagnostics) {
	if !s.Gates() || p.Flow.StuckWarn <= 0 {
		return nil
	}
	times := []sdk.AnswerTime{said}
	if said.Max == 0 {
		times = timeouts(schema, settings)
	}
	for _, t := range times {
		if t.Max > p.Flow.StuckWarn {
			diags = append(diags, tooSlow(p, s, t))
		}
	}
	return diags
}

func tooSlow(p *Pipeline, s *Sink, t sdk.AnswerTime) Diagnostic {
	takes, at, advice := t.Max.String(), s.Settings.def, "Lower the one, or raise the others"
	if t.Max == sdk.Unbounded {
		takes = "any time"
	}
	if t.Setting == "" {
		advice = "Raise both"
	} else if got, given := s.Settings.body.Attributes[t.Setting]; given {
		at = got.NameRange
	}
	return s.doc.warningAt(at, "Sink slower than what counts as stuck", fmt.Sprintf(
		"By %s, sink %q may take %s, and a standstill of %s (stuck_warn) is reported as stuck while memory is high; after %s (stuck_exit) the host ends itself. %s in the flow block.",
		cmp.Or(t.Setting, "its own account"), s.Name, takes, p.Flow.StuckWarn, p.Flow.StuckExit, advice))
}

// timeouts are the settings whose names end in "_timeout". Zero means no bound.
func timeouts(schema []sdk.Attribute, settings sdk.Settings) (out []sdk.AnswerTime) {
	var given map[string]json.RawMessage
	if json.Unmarshal(settings.JSON(), &given) != nil {
		return nil
	}
	for _, a := range schema {
		if d, ok := timeoutOf(a, given); ok {
			out = append(out, sdk.AnswerTime{Max: cmp.Or(max(d, 0), sdk.Unbounded), Setting: a.Name})
		}
	}
	return out
}

// timeoutOf is what a plugin's timeout is set to, or its default.
func timeoutOf(a sdk.Attribute, given map[string]json.RawMessage) (time.Duration, bool) {
	if a.Sensitive || a.Type != `"string"` || !strings.HasSuffix(a.Name, "_timeout") {
		return 0, false
	}
	text, ok := given[a.Name]
	if !ok {
		text = json.RawMessage(a.Default)
	}
	var s string
	if json.Unmarshal(text, &s) != nil {
		return 0, false
	}
	d, err := time.ParseDuration(s)
	return d, err == nil
}
