// Package health derives liveness and readiness from a host's snapshot, with a
// reason for each problem. It has no clock and does no I/O.
package health

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/host/admin/view"
)

// Limits are how long something may be wrong before it counts.
type Limits struct {
	// UnreachableAfter is for the source's servers, MaxCommitAge for a record
	// from its arrival to its commit.
	UnreachableAfter, MaxCommitAge time.Duration
}

// WritesFailAfter and WritesFailTimes are how long and how often the gating sink's
// writes may keep failing while a session is open. After a restart, a sink that
// confirms on closing a file needs time to show that writes work again.
const (
	WritesFailAfter = 10 * time.Second
	WritesFailTimes = 2
)

// IdleAfter is how long assigned streams may go unread. Starting one takes several
// calls to the store and the source.
const IdleAfter = 10 * time.Second

// SilentAfter is how long a pipeline may go without reporting before it counts as
// unresponsive. The watchdog decides whether it is deadlocked.
const SilentAfter = 5 * time.Second

// Code identifies a reason. Programs may rely on it.
type Code string

const (
	Starting          Code = "starting"
	PluginDown        Code = "plugin_down"
	SourceFailing     Code = "source_failing"
	BrokerUnreachable Code = "broker_unreachable"
	TopicAbsent       Code = "topic_absent"
	NoAssignment      Code = "no_assignment"
	NotStarted        Code = "not_started"
	SinkFailing       Code = "sink_failing"
	CommitAge         Code = "commit_age"
	RecoveryFailing   Code = "recovery_failing"
	Waiting           Code = "waiting"
	Unresponsive      Code = "unresponsive"
	Stuck             Code = "stuck"
	Stopping          Code = "stopping"
	Ended             Code = "ended"
)

// Codes lists every Code.
var Codes = []Code{Starting, PluginDown, SourceFailing, BrokerUnreachable, TopicAbsent, NoAssignment, NotStarted, SinkFailing, CommitAge, RecoveryFailing, Waiting, Unresponsive, Stuck, Stopping, Ended}

// Reason is one thing that is wrong.
type Reason struct {
	Code     Code   `json:"reason"`
	Pipeline string `json:"pipeline,omitempty"`
	// Part is what it is about: a plugin, a sink.
	Part   string `json:"part,omitempty"`
	Detail string `json:"detail"`
	// Since is when it began, as far as that is known; ForSeconds how long ago.
	Since      time.Time `json:"since,omitzero"`
	ForSeconds float64   `json:"for_seconds,omitempty"`
	// Until is when a wait ends or the next attempt is made, if that is known.
	Until time.Time `json:"until,omitzero"`
}

// Verdict is the result of a check. Notes are problems that do not affect readiness,
// such as a failing secondary.
type Verdict struct {
	OK      bool      `json:"ok"`
	At      time.Time `json:"at"`
	Reasons []Reason  `json:"reasons"`
	Notes   []Reason  `json:"notes,omitempty"`
}

func (v *Verdict) done() Verdict {
	v.OK = len(v.Reasons) == 0
	if v.Reasons == nil {
		v.Reasons = []Reason{}
	}
	for _, list := range [][]Reason{v.Reasons, v.Notes} {
		for i := range list {
			if !list[i].Since.IsZero() {
				list[i].ForSeconds = max(v.At.Sub(list[i].Since), 0).Seconds()
			}
		}
	}
	return *v
}

// Live reports whether the host should keep running. Only a stuck host should not; a
// slow, full or disconnected one is live.
func Live(h *view.Host, now time.Time) Verdict {
	v := Verdict{At: now}
	for i := range h.Pipelines {
		p := &h.Pipelines[i]
		v.Reasons = append(v.Reasons, stuck(p, now)...)
	}
	return v.done()
}

func stuck(p *view.Pipeline, now time.Time) []Reason {
	var out []Reason
	if p.Ended {
		return nil
	}
	if p.Flow.IsStuck() {
		out = append(out, Reason{Code: Stuck, Pipeline: p.Name, Since: p.Flow.StuckSince,
			Detail: fmt.Sprintf("memory is high, nothing is on its way and nothing moves (level %s)", p.Flow.Stuck)})
	}
	if p.Hangs() {
		out = append(out, Reason{Code: Stuck, Pipeline: p.Name, Since: p.HangSince,
			Detail: fmt.Sprintf("the pipeline's loop gives no sign of life (level %s)", p.Hang)})
	}
	return out
}

// silent is how long a pipeline has said nothing.
func silent(p *view.Pipeline, now time.Time) time.Duration { return now.Sub(p.Answered) }

// Ready reports whether every pipeline is working.
func Ready(h *view.Host, l Limits, now time.Time) Verdict {
	v := Verdict{At: now}
	if len(h.Pipelines) == 0 {
		v.Reasons = append(v.Reasons, Reason{Code: Starting, Detail: "the plugins are being started", Since: h.Started})
	}
	for i := range h.Pipelines {
		p := &h.Pipelines[i]
		c := check{p: p, l: l, now: now}
		c.all()
		v.Reasons, v.Notes = append(v.Reasons, c.reasons...), append(v.Notes, c.notes...)
	}
	return v.done()
}
