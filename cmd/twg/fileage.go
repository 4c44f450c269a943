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
		caps := s.plugin.capabilities()
		if caps == nil || caps.MaxFileAge == 0 || p.Role == config.RoleRecovery {
			continue
		}
		after, setting := caps.MaxFileAge, "max_file_age"
		if p.fileAge(s) == 0 && p.MaxAckDelay < after {
			after, setting = p.MaxAckDelay, "max_ack_delay"
		}
		notes = append(notes, fmt.Sprintf("Records wait up to %s (%s) for %q to seal their file.", after, setting, s.Name))
	}
	return notes
}
