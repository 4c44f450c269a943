package health

import (
	"fmt"
	"strings"
	"time"

	"github.com/twg-io/twg/host/admin/view"
)

// check looks at one pipeline.
type check struct {
	p              *view.Pipeline
	l              Limits
	now            time.Time
	reasons, notes []Reason
}

func (c *check) all() {
	if c.p.Ended {
		c.reason(Ended, "", time.Time{}, "the pipeline is no longer running")
		return
	}
	if c.p.Stopping {
		c.reason(Stopping, "", time.Time{}, "the pipeline is shutting down")
		c.waits()
		return
	}
	if silent(c.p, c.now) >= SilentAfter {
		c.reason(Unresponsive, "", c.p.Answered, "the pipeline is not reporting its status; the other details may be out of date")
	}
	c.reasons = append(c.reasons, stuck(c.p, c.now)...)
	c.plugins()
	if c.p.Role.Ingests() {
		c.source()
		c.sink()
		c.commits()
	}
	c.lanes()
	c.waits()
}

// waits reports waits as notes unless they block, since a healthy source may wait.
func (c *check) waits() {
	for _, w := range c.p.Waits {
		r := Reason{Code: Waiting, Pipeline: c.p.Name, Part: w.Part, Detail: w.Detail(c.now), Since: w.Since, Until: w.Until}
		if w.Blocks {
			c.reasons = append(c.reasons, r)
		} else {
			c.notes = append(c.notes, r)
		}
	}
}

// unassigned says why the source has no stream, as far as that is known.
func (c *check) unassigned() string {
	const text = "the source has been given no stream to read"
	for _, w := range c.p.Waits {
		if w.Part == "source" {
			return text + ": " + w.Detail(c.now)
		}
	}
	return text
}

func (c *check) reason(code Code, part string, since time.Time, detail string) {
	c.reasons = append(c.reasons, Reason{Code: code, Pipeline: c.p.Name, Part: part, Since: since, Detail: detail})
}

func (c *check) note(code Code, part string, f view.Fault) {
	c.notes = append(c.notes, Reason{Code: code, Pipeline: c.p.Name, Part: part, Since: f.Since, Detail: f.Text})
}

// plugins checks the plugin processes. A secondary's problem is only a note.
func (c *check) plugins() {
	for _, x := range c.p.Plugins {
		var detail string
		switch {
		case x.PID == 0:
			detail = fmt.Sprintf("plugin %s: no process runs", x.Name)
			if x.Last != "" {
				detail += "; the last one: " + x.Last
			}
		case x.Stopped:
			detail = fmt.Sprintf("plugin %s: process %d is stopped by a signal; kill -CONT %d lets it go on", x.Name, x.PID, x.PID)
		default:
			continue
		}
		if c.secondary(x.Part) {
			c.note(PluginDown, x.Part, view.Fault{Text: detail})
			continue
		}
		c.reason(PluginDown, x.Part, time.Time{}, detail)
	}
}

// secondary reports whether a part belongs to a secondary. Such parts affect
// readiness only on a recovery-only host.
func (c *check) secondary(part string) bool {
	_, name, _ := strings.Cut(part, " ")
	for _, l := range c.p.Lanes {
		if l.Name == name {
			return c.p.Role.Ingests()
		}
	}
	return false
}

func (c *check) source() {
	s := &c.p.Source
	part := "source " + s.Name
	switch {
	case s.Failed.Wrong():
		c.reason(SourceFailing, part, s.Failed.Since, s.Failed.Text)
	case s.Unreachable.Wrong() && c.now.Sub(s.Unreachable.Since) >= c.l.UnreachableAfter:
		c.reason(BrokerUnreachable, part, s.Unreachable.Since, s.Unreachable.Text)
	}
	if s.Absent.Wrong() && c.now.Sub(s.Absent.Since) >= c.l.UnreachableAfter {
		c.reason(TopicAbsent, part, s.Absent.Since, s.Absent.Text)
	}
	if s.Idle.Wrong() && c.now.Sub(s.Idle.Since) >= IdleAfter {
		c.reason(NotStarted, "", s.Idle.Since, s.Idle.Text)
	}
	if len(c.p.Streams) == 0 && !(s.MayBeEmpty && s.Open) {
		c.reason(NoAssignment, part, time.Time{}, c.unassigned())
	}
}

func (c *check) sink() {
	s := &c.p.Sink
	switch {
	case s.Failed.Wrong():
		c.reason(SinkFailing, s.Name, s.Failed.Since, s.Failed.Text)
	case !s.Open:
		c.reason(SinkFailing, s.Name, time.Time{}, "no session is open yet")
	case s.WritesFail.Wrong() && c.p.Flow != nil && c.p.Flow.WriteFailures >= WritesFailTimes && c.now.Sub(s.WritesFail.Since) >= WritesFailAfter:
		c.reason(SinkFailing, s.Name, s.WritesFail.Since, "a session is open, but no write works: "+s.WritesFail.Text)
	}
}

func (c *check) commits() {
	g := c.p.Gate
	if c.now.Sub(g.Oldest).Seconds() < g.FileAgeSeconds+c.l.MaxCommitAge.Seconds() {
		g.Oldest = time.Time{} // the time for filling a file does not count
	}
	since := g.Uncommitted()
	if since.IsZero() || c.now.Sub(since) < c.l.MaxCommitAge {
		return
	}
	detail := "records received then are not durable yet: the sink has not confirmed them"
	if g.CommitFailed.Wrong() {
		detail = "records received then cannot be committed: " + g.CommitFailed.Text
	} else if g.Oldest.IsZero() || g.Durable.Before(g.Oldest) && !g.Durable.IsZero() {
		detail = "records that became durable then are not committed yet"
	}
	c.reason(CommitAge, "", since, detail)
}

// lanes checks the secondaries. A recovery-only host is ready only if recovery
// works.
func (c *check) lanes() {
	for _, l := range c.p.Lanes {
		if l.Failed.Wrong() {
			c.note(SinkFailing, l.Name, l.Failed)
		}
		switch {
		case !l.RecoveryFailed.Wrong():
			if !c.p.Role.Ingests() && (!l.Known() || l.Unreached) {
				c.reason(Starting, l.Name, time.Time{}, "recovery has not yet checked what needs rebuilding")
			}
		case c.p.Role.Ingests():
			c.note(RecoveryFailing, l.Name, l.RecoveryFailed)
		default:
			c.reason(RecoveryFailing, l.Name, l.RecoveryFailed.Since, l.RecoveryFailed.Text)
		}
	}
}
