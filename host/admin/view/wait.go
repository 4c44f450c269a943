package view

import (
	"fmt"
	"time"
)

// Wait is why a part of a pipeline has stood still for some seconds.
type Wait struct {
	// Part is as in Plugin.
	Part   string    `json:"part"`
	Reason string    `json:"reason"`
	Since  time.Time `json:"since"`
	// Until is the end of the wait or the next attempt; zero if it is not known.
	Until time.Time `json:"until,omitzero"`
	// Blocks: the gating sink's plugin reports it, and records are held up.
	Blocks bool `json:"blocks,omitempty"`
}

// Detail is the reason and, if that is known, until when.
func (w Wait) Detail(now time.Time) string {
	if !w.Until.After(now) {
		return w.Reason
	}
	left := max(w.Until.Sub(now).Round(time.Second), time.Second)
	return fmt.Sprintf("%s (until %s, in %s)", w.Reason, w.Until.In(now.Location()).Format(time.TimeOnly), left)
}

// Text also says who waits.
func (w Wait) Text(now time.Time) string { return w.Part + " waits: " + w.Detail(now) }
