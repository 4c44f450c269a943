package wire

import "time"

// starvedLooks is how many ping intervals a sink may keep the host waiting for no visible reason.
const starvedLooks = 2

// watchCredit reports a sink that has answered everything and still grants nothing. That is
// allowed, but mostly a mistake, and otherwise looks like a sink that is slow to answer.
func (s *sinkSession) watchCredit(opt Options) {
	if s.awaitStarved() {
		bytes, batches := s.credit.left()
		opt.warn("a sink has nothing to answer but grants no credit; it must send Credit for bytes and batches after Opened, and again for each batch",
			"bytes_left", bytes, "batches_left", batches)
	}
}

// awaitStarved returns false at the session's end.
func (s *sinkSession) awaitStarved() bool {
	t := time.NewTicker(s.pulse.interval)
	defer t.Stop()
	for looks := 0; looks < starvedLooks; {
		newest := s.ledger.newest() // a sink that sets the pace by its credit has none at most moments
		select {
		case <-s.ctx.Done():
			return false
		case <-t.C:
		}
		if looks++; !s.starved() || s.ledger.newest() != newest {
			looks = 0
		}
	}
	return true
}

func (s *sinkSession) starved() bool {
	select {
	case <-s.opened:
		bytes, batches := s.credit.left()
		return (bytes <= 0 || batches <= 0) && s.ledger.oldest() == 0
	default:
		return false
	}
}
