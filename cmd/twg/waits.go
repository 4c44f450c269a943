package main

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/twg-io/twg/host/admin/view"
	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/host/plugins"
)

const (
	// waitShownAfter keeps the short waits of normal work out of sight.
	waitShownAfter = 3 * time.Second
	// waitBlocksAfter is how long the gating sink may wait, and confirm nothing,
	// before the host is not ready.
	waitBlocksAfter = 10 * time.Second
	maxReasonRunes  = 500
)

// wait is a view.Wait with what the log needs to know.
type wait struct {
	view.Wait
	key     string // tells the waits of one part apart
	routine bool
}

// waits joins what the plugins and the host say that they wait for.
func (r *pipelineRun) waits(s *pipeline.Status, secrets *config.Secrets, now time.Time) []wait {
	var all []wait
	for _, p := range r.processes {
		all = append(all, pluginWaits(p.part, p.Status())...)
	}
	all = worthShowing(all, secrets, now)
	for i, w := range all {
		all[i].Blocks = r.holdsUp(w.Part, s) && min(now.Sub(w.Since), now.Sub(s.LastDurable)) >= waitBlocksAfter
	}
	return append(all, worthShowing(r.hostWaits(s, all), secrets, now)...)
}

// holdsUp reports whether the host's work is waiting for a part.
func (r *pipelineRun) holdsUp(part string, s *pipeline.Status) bool {
	gates := part == "sink "+r.gate().Name
	if r.Role != config.RoleRecovery {
		return gates && s.Observed.Batches > 0
	}
	return slices.ContainsFunc(s.Secondaries, func(l pipeline.SecondaryStatus) bool {
		return l.Backlog.Positions > 0 && (gates || part == "recovery "+l.Name)
	})
}

// hostWaits leaves out what plugins have explained better.
func (r *pipelineRun) hostWaits(s *pipeline.Status, explained []wait) (all []wait) {
	for _, w := range s.Waits {
		part := string(w.Part)
		if w.Part != pipeline.PartSource {
			part += " " + cmp.Or(w.Lane, r.gate().Name)
		}
		if !w.Vague || !slices.ContainsFunc(explained, func(x wait) bool { return x.Part == part }) {
			all = append(all, wait{Wait: view.Wait{Part: part, Reason: w.Reason, Since: w.Since, Until: w.Until}, routine: w.Routine})
		}
	}
	return all
}

func pluginWaits(part string, s plugins.Status) (all []wait) {
	for _, w := range s.Waits {
		all = append(all, wait{Wait: view.Wait{Part: part, Reason: w.Reason, Since: w.Since, Until: w.Until}, key: "plugin " + w.Key})
	}
	return all
}

// worthShowing keeps the waits that have lasted, and makes them fit to be shown.
func worthShowing(all []wait, secrets *config.Secrets, now time.Time) (shown []wait) {
	for _, w := range all {
		if w.Reason == "" || now.Sub(w.Since) < waitShownAfter {
			continue
		}
		if !w.Until.After(now) {
			w.Until = time.Time{}
		}
		w.Reason = oneShortLine(secrets.Hide(w.Reason)) // in this order: half a secret would not be found
		shown = append(shown, w)
	}
	return shown
}

func oneShortLine(text string) string {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || unicode.IsControl(r) }), " ")
	if runes := []rune(text); len(runes) > maxReasonRunes {
		return string(runes[:maxReasonRunes]) + "..."
	}
	return text
}
