package main

import (
	"fmt"

	"github.com/twg-io/twg/host/config"
)

// trailText is the guarantee of a quarantine or an audit trail.
func trailText(p *checkedPipeline, s checkedSink) string {
	switch {
	case s.Role == config.SinkQuarantine:
		return fmt.Sprintf("%q is the quarantine: it gets each refused record whole, through a buffer of its own.", s.Name)
	case p.Follows(s.Sink):
		return fmt.Sprintf("%q is the audit trail: it gets the counts of every batch and a row for each refused record.", s.Name)
	}
	return fmt.Sprintf("%q gates too: a refused record is durable there, whole, before its position is committed.", s.Name)
}

// heldText says what becomes of a record that the gating sink cannot take.
func heldText(p *checkedPipeline, audit checkedSink) string {
	return fmt.Sprintf("A record that %q can neither store nor keep as refused, or one larger than %s, is stored in %q alone. Its position waits for that.",
		p.gate().Name, bytesText(p.MaxRecordBytes), audit.Name)
}

func skippedText(s checkedSink) string {
	return fmt.Sprintf(`quarantine = "skip": what %q misses is not rebuilt before twg recover --rehydrate.`, s.Name)
}
