// Package sink writes records to Delta tables through Zerobus Ingest.
package sink

import (
	"context"

	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Sink is the plugin.
type Sink struct {
	set      *settings
	sessions sinkkit.Sessions[*writer]
}

// New returns a sink that is not configured yet.
func New() *Sink { return &Sink{} }

func (*Sink) Describe() sdk.Description {
	return sdk.Description{Name: "zerobus", Version: "0.1.0", Kind: sdk.KindSink, Schema: sdk.SchemaOf(settings{}),
		Doc: "Rows appended to Delta tables through Databricks Zerobus Ingest, at least once."}
}

func (s *Sink) Configure(in sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	set, diags := readSettings(in)
	if diags.HasErrors() {
		return sdk.Capabilities{}, diags
	}
	s.set = set
	return set.capabilities(), diags
}

// Open compares every table with what it will get, and opens its streams.
func (s *Sink) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	if s.set == nil {
		return nil, sdk.Errorf(sdk.KindFatal, "open a session", "the sink is not configured")
	}
	if within := ses.Limits.ConnectWithin; within > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, within)
		defer cancel()
	}
	return s.sessions.Open(ctx, func() (*writer, error) { return openWriter(ctx, s.set, ses) })
}

var notes = []string{
	"A replay can add rows.",
	"Rows become visible some seconds after they are acknowledged.",
	"The service deletes what it cannot write to the table for 28 days, although it has acknowledged it.",
}

func (s *settings) capabilities() sdk.Capabilities {
	caps := sdk.Capabilities{Durable: true, AppendOnly: true, Shapes: []sdk.Shape{sdk.ShapeRaw}, Notes: notes,
		Memory: s.memory(), AnswerTime: sdk.AnswerTime{Max: s.AckTimeout, Setting: "ack_timeout"}}
	if s.Rows == contractRows {
		caps.Shapes, caps.KeepsRefused, caps.WholeFrames = []sdk.Shape{sdk.ShapeTable}, s.RefusedTable != "", s.RefusedTable != ""
	}
	for _, t := range s.targets() {
		if t.keepsRefused() {
			caps.RefusedIn = "table " + t.name
			continue
		}
		caps.Targets = append(caps.Targets, "table "+t.name)
		caps.CanonicalTargets = append(caps.CanonicalTargets, "zerobus "+workspace.HostPort(s.endpoint)+" "+t.name)
	}
	return caps
}

// maxHeld bounds the unanswered batches, whose frames can be far larger than their rows.
func (s *settings) maxHeld() int64 { return int64(s.Streams) * int64(s.FlightBytes) }

func (s *settings) memory() sdk.Memory {
	m := sdk.Memory{Usual: sdk.Garbage * (sdk.SinkCredit + s.maxHeld()), Frames: 3 * sdk.Garbage}
	for _, t := range s.targets() {
		if queues := sdk.Garbage * int64(t.width) * int64(s.FlightBytes+s.MessageBytes); t.keepsRefused() {
			m.Extreme += queues
		} else {
			m.Usual += queues
		}
	}
	return m
}
