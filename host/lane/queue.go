package lane

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// piece tracks a batch until each of its spans is delivered, set aside or given up.
type piece struct {
	id            uint64
	batch         *sdk.Batch
	weight        int64
	rows          []sdk.RowRange // per span
	spans         []span
	awaited       []bool // per span: in flight in this session
	attempts      int
	reason        string // of the sink's latest refusal
	sessionsEnded int    // sessions that died with this as the oldest unanswered piece
	culprit       bool   // it was alone in flight when a session died
	freed         bool
	sent          bool      // in this session or an earlier one: it may have landed
	sentAt        time.Time // the latest send
}

// Offer queues spans that raw now holds, with the rows of each. The lane calls
// b.Free when it is done with the frame, immediately if it sheds the batch. Span
// epochs must be zero, since epochs apply only to raw.
func (l *Lane) Offer(b *sdk.Batch, rows []sdk.RowRange) {
	if l.cfg.Follows {
		b.Release()
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	weight := l.cfg.Weigh(b)
	if l.draining || l.bytes+weight > l.cfg.Buffer {
		l.shed(rows)
		l.noticeShed()
		b.Release()
		return
	}
	l.lastPiece++
	l.bytes += weight
	p := &piece{id: l.lastPiece, batch: b, weight: weight, rows: rows}
	l.track(p)
	l.queue = append(l.queue, p)
	wake(l.wakeWriter)
}

// shed counts a batch that is left to recovery. l.mu is held.
func (l *Lane) shed(rows []sdk.RowRange) {
	l.stat.Sheds++
	for _, r := range rows {
		l.stat.ShedRows += int64(r.To - r.From)
	}
}

const noticeEvery = time.Minute

// noticeShed logs Config.ShedNotice if it is due. l.mu is held.
func (l *Lane) noticeShed() {
	if l.cfg.ShedNotice != "" && !l.draining && time.Since(l.noticedAt) >= noticeEvery {
		l.noticedAt = time.Now()
		l.log.Error(l.cfg.ShedNotice, "shed_so_far", l.stat.ShedRows)
	}
}

// dropQueued removes the spans of dropped runs from the queue. l.mu must be held.
func (l *Lane) dropQueued() {
	l.queue = slices.DeleteFunc(l.queue, func(p *piece) bool {
		for i, s := range p.spans {
			p.spans[i].open = s.open && !s.stale
		}
		return l.freeIfDone(p)
	})
}

// freeIfDone releases p if it has no open spans, and reports whether that is so.
// l.mu must be held.
func (l *Lane) freeIfDone(p *piece) bool {
	if slices.ContainsFunc(p.spans, isOpen) {
		return false
	}
	if !p.freed {
		p.freed = true
		l.bytes -= p.weight
		p.batch.Release()
	}
	wake(l.wakeDrain)
	return true
}

// giveUp leaves p's open spans to recovery. The sink must have refused them, or a
// newer session must be open: otherwise they could still be written. l.mu must be
// held.
func (l *Lane) giveUp(p *piece, why string, attrs ...any) {
	var spans []string
	for i, s := range p.batch.Spans {
		if p.spans[i].open {
			spans = append(spans, fmt.Sprintf("%s [%d,%d)", s.Stream, s.From, s.Next))
			l.stat.GivenUp += int64(p.rows[i].To - p.rows[i].From)
		}
	}
	l.log.Warn(why+"; recovery will send it", append(attrs, "positions", strings.Join(spans, ", "))...)
	p.closeSpans()
	l.freeIfDone(p)
	wake(l.wakeRecorder)
}
