package recovery

import (
	"context"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// sendInGroups is like delivery.sendParts, but waits for each group to be answered
// before it starts the next.
func (f *search) sendInGroups(ctx context.Context, d *delivery, b *sdk.Batch, parts []*part) error {
	var pieces []*part
	for _, p := range parts {
		pieces = append(pieces, f.split(b.Frame, p)...)
	}
	if err := shareFrame(b, pieces); err != nil {
		return err
	}
	for _, p := range pieces {
		if err := f.addToGroup(ctx, d, p); err != nil {
			return err
		}
		if err := d.sendPart(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

// split cuts p, whose rows are in v, into pieces that each fit in a group.
func (f *search) split(v frame.View, p *part) (pieces []*part) {
	for size := f.groupSize; size > 0 && p.rows() > size; {
		rows, head, rest := p.batch.Rows[0], p.span, p.span
		cut := rows.From + size
		head.Next, rest.From = v.Position(cut), v.Position(cut)
		pieces = append(pieces, newPart(head, sdk.RowRange{From: rows.From, To: cut}))
		p = newPart(rest, sdk.RowRange{From: cut, To: rows.To})
		size = f.nextGroupSize(size, v.Position(cut-1))
	}
	return append(pieces, p)
}

// addToGroup adds s to the current group, ending that first if s does not fit. It
// returns errInterrupted when it is the suspect's turn.
func (f *search) addToGroup(ctx context.Context, d *delivery, s *part) error {
	rows := s.rows()
	if f.groupSize > 0 && f.inGroup > 0 && f.inGroup+rows > f.groupSize {
		if err := f.endGroup(ctx, d); err != nil {
			return err
		}
		if f.groupsLeft--; f.groupsLeft == 0 {
			return errInterrupted
		}
	}
	if f.inGroup += rows; rows > 0 {
		f.lastSent = s.batch.Frame.Position(s.batch.Rows[0].To - 1)
	}
	return nil
}

// endGroup waits until everything that was sent is answered, and records it.
func (f *search) endGroup(ctx context.Context, d *delivery) error {
	if err := d.drain(ctx); err != nil {
		return err
	}
	f.inGroup = 0
	f.groupSize = f.nextGroupSize(f.groupSize, f.lastSent)
	return d.record(ctx)
}

// nextGroupSize returns the size of the group after one of the given size that ended
// at position last.
func (f *search) nextGroupSize(size int, last int64) int {
	if last < f.growFrom || f.groupsLeft > 0 {
		return size
	}
	return min(2*size, 1<<30)
}

// unanswered returns how many records ses left unanswered or unflushed and, if there
// is just one, its position.
func (f *search) unanswered(ses *session) (rows int, at int64) {
	if ses.needsFlush {
		return f.inGroup, f.lastSent
	}
	ses.mu.Lock()
	defer ses.mu.Unlock()
	for _, s := range ses.open {
		if n := s.rows(); n > 0 {
			rows, at = rows+n, s.batch.Frame.Position(s.batch.Rows[0].From)
		}
	}
	return rows, at
}
