package config

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

// fileAgeSetting is what sinks call the setting behind their MaxFileAge.
const fileAgeSetting = "max_file_age"

// FileAge is how long the host lets sink s fill a file before MaxAckDelay begins
// to count. It is zero if the file sets max_ack_delay. It is also zero for the
// gating sink of a source that cannot be read again, where waiting puts records
// at risk, unless the file asks for that wait. source may be nil.
func (p *Pipeline) FileAge(s *Sink, sink sdk.Capabilities, source *sdk.Capabilities) time.Duration {
	atRisk := s.Gates() && source != nil && (source.Origin == sdk.OriginNonReplayable || source.Origin == sdk.OriginResumable)
	if !sink.HoldsUntilClose || p.setsAckDelay() || atRisk && !s.setsFileAge() {
		return 0
	}
	return sink.MaxFileAge
}

// CheckFileAge warns of a max_file_age that max_ack_delay cuts short.
func CheckFileAge(p *Pipeline, s *Sink, sink sdk.Capabilities) Diagnostics {
	if !p.setsAckDelay() || !s.setsFileAge() || p.MaxAckDelay <= 0 || p.MaxAckDelay >= sink.MaxFileAge {
		return nil
	}
	return Diagnostics{p.doc.warningAt(p.at("max_ack_delay"), "max_file_age is never reached", fmt.Sprintf(
		"Sink %q would fill a file for %s, but max_ack_delay has it sealed after %s. Remove max_ack_delay to let max_file_age decide.",
		s.Name, sink.MaxFileAge, p.MaxAckDelay))}
}

func (p *Pipeline) setsAckDelay() bool {
	_, set := p.attrs["max_ack_delay"]
	return set
}

func (s *Sink) setsFileAge() bool {
	return s.Settings != nil && s.Settings.body != nil && s.Settings.body.Attributes[fileAgeSetting] != nil
}
