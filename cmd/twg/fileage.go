package main

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/host/config"
)

// fileAge is how long the host leaves a sink to fill a file.
func (p *checkedPipeline) fileAge(s checkedSink) time.Duration {
	if s.plugin == nil {
		return 0
	}
	return p.FileAge(s.Sink, s.plugin.caps, p.source.capabilities())
}

// fileAgeNotes say, for plan, when each sink that writes files seals one.
func fileAgeNotes(p *checkedPipeline) (notes []string) {
	for _, s := range p.sinks {
		if after, setting := p.sealsAfter(s); after > 0 {
			notes = append(notes, fmt.Sprintf("Records wait up to %s (%s) for %q to seal their file.", after, setting, s.Name))
		}
	}
	return notes
}

// sealsAfter is the longest that records wait for a sink's file, and the setting
// that decides it; zero if they wait for none.
func (p *checkedPipeline) sealsAfter(s checkedSink) (time.Duration, string) {
	caps := s.plugin.capabilities()
	switch {
	case caps == nil || caps.MaxFileAge == 0 || p.Role == config.RoleRecovery:
		return 0, ""
	case p.fileAge(s) == 0 && p.MaxAckDelay < caps.MaxFileAge:
		return p.MaxAckDelay, "max_ack_delay"
	}
	return caps.MaxFileAge, "max_file_age"
}
