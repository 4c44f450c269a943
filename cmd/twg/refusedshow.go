package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

type refusedShowCmd struct {
	refusedFlags
	Record string `arg:"" help:"TOPIC/PARTITION@POSITION as twg refused list has it, or the record's id."`
}

var recordPlace = regexp.MustCompile(`(?s)^(.*)/\d+@\d+$`)

// Run shows the record once for each sink that keeps it.
func (c *refusedShowCmd) Run(ctx context.Context, a *app) error {
	a.offline = true
	filter, err := c.filter()
	if err != nil {
		return err
	}
	found := false
	_, err = c.eachSink(ctx, a, filter, func(k refusedStore, q sdk.RefusedQuery) error {
		return k.list(ctx, q, func(r *sdk.RefusedRecord) error {
			if filter.ID == "" && !c.names(r) {
				return nil
			}
			found = true
			return c.write(k, r)
		})
	})
	if err == nil && !found {
		return fmt.Errorf("%s is not among the refused records; a retry may have made a row of it", c.Record)
	}
	return err
}

// filter is as much of the choice as a sink can make.
func (c *refusedShowCmd) filter() (refusedFilter, error) {
	if m := recordPlace.FindStringSubmatch(c.Record); m != nil && strings.Contains(m[1], `\`) {
		return refusedFilter{}, nil // it may be an escape, which the sink's name lacks
	} else if m != nil {
		return refusedFilter{Topic: m[1]}, nil
	}
	if _, err := parseRecordID(c.Record); err != nil {
		return refusedFilter{}, usageError("%q names no record: write TOPIC/PARTITION@POSITION as twg refused list does, or its id", c.Record)
	}
	return refusedFilter{ID: c.Record}, nil
}

// names accepts a record's place as it is, or as twg prints it.
func (c *refusedShowCmd) names(r *sdk.RefusedRecord) bool {
	place := fmt.Sprintf("%s/%d@%d", r.Stream.Topic, r.Stream.Partition, r.Record.Position)
	return c.Record == place || c.Record == preview.Printable(place)
}

func (c *refusedShowCmd) write(k refusedStore, r *sdk.RefusedRecord) error {
	if c.JSON {
		return writeJSON(k.file.app, k.record(r))
	}
	s := sheet{hide: k.file.config.Secrets.Hide}
	s.refusal(k.entry(r))
	s.content(&r.Record)
	_, err := io.WriteString(k.file.app.stdout, s.String()+"\n")
	return err
}

// sheet is a record for a terminal.
type sheet struct {
	strings.Builder
	hide func(string) string
}

func (s *sheet) line(name, text string) { fmt.Fprintf(s, "%-10s %s\n", name, preview.Printable(text)) }

func (s *sheet) refusal(e refusedEntry) {
	s.line("record", e.place())
	s.line("id", e.ID)
	s.line("sink", fmt.Sprintf("%s, of pipeline %s", e.Sink, e.Pipeline))
	s.line("contract", fmt.Sprintf("%s, version %s", e.Contract, e.Version))
	s.line("refused", e.RefusedAt.Format(time.RFC3339))
	s.line("reason", e.Reason)
	s.line("rule", orDash(e.Rule))
	s.line("detail", e.Detail)
}

func (s *sheet) content(r *frame.Record) {
	if r.TimestampKind != frame.TimestampNone {
		s.line("timestamp", time.UnixMilli(r.TimestampMS).UTC().Format(time.RFC3339Nano))
	}
	for _, h := range r.Headers {
		s.bytes("header", append([]byte(h.Name+": "), h.Value...))
	}
	s.bytes("key", r.Key)
	s.bytes("value", r.Value)
}

const shownBytes = 16 << 10

// bytes shows text as text, and anything else as a hex dump.
func (s *sheet) bytes(name string, b []byte) {
	all := s.hide(string(b))
	text := all[:min(len(all), shownBytes)]
	switch {
	case b == nil:
		text = "(null)"
	case len(b) == 0:
		text = "(empty)"
	case b[0] == 0 || !utf8.Valid(b):
		text = hex.Dump([]byte(text))
	}
	for line := range strings.Lines(text) {
		s.line(name, strings.TrimSuffix(line, "\n"))
		name = ""
	}
	if len(all) > shownBytes {
		s.line("", fmt.Sprintf("... %s bytes in all; --json has them", grouped(int64(len(b)))))
	}
}
