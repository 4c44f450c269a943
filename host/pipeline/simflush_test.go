package pipeline

import (
	"context"

	"github.com/twg-io/twg/sdk"
)

// simFlusher is the session of a secondary with DurableFlush: it answers Written
// at once, and syncs only when it is asked to.
type simFlusher struct {
	*simLaneWriter
	asks                 chan uint64 // the newest that waits
	asked, wrote, synced uint64
}

// Flush may come before its batches, and runs beside Write.
func (w *simFlusher) Flush(_ context.Context, seq uint64) error {
	for {
		select {
		case w.asks <- seq:
			return nil
		case older := <-w.asks:
			seq = max(seq, older)
		}
	}
}

func (w *simFlusher) run(life context.Context) {
	for ok := true; ok; ok = ok && w.flush(life, w.asked) {
		select {
		case seq := <-w.asks:
			w.asked = max(w.asked, seq)
		case b := <-w.queue:
			ok = w.take(b)
		case <-life.Done():
			return
		case <-w.closing:
			if ok = w.drain() && w.flush(life, w.wrote); ok {
				return
			}
		}
	}
	w.die()
}

func (w *simFlusher) drain() bool {
	for len(w.queue) > 0 {
		if !w.take(<-w.queue) {
			return false
		}
	}
	return true
}

// take writes a batch and says so. false: the session is over.
func (w *simFlusher) take(b *sdk.Batch) bool {
	rs, ok := w.write([]*sdk.Batch{b})
	if !ok {
		return false
	}
	for i, o := range rs[0].Outcomes {
		if o.Kind == sdk.Durable {
			rs[0].Outcomes[i].Kind = sdk.Written
		}
	}
	w.wrote = b.Seq
	w.ses.Report(rs[0])
	return true
}

// flush syncs once all up to seq is written. false: the session is over.
func (w *simFlusher) flush(life context.Context, seq uint64) bool {
	if seq <= w.synced || seq > w.wrote {
		return true
	}
	s, who := w.x.h.s, w.x.who()
	if !pause(life, s.within(who, s.pr.lazy)) || s.faultNow(who, 25, "secondary died before the flush") || !w.sync() {
		return false
	}
	w.synced = w.wrote
	w.ses.Flushed(w.wrote)
	return true
}
