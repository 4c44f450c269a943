package typedtable

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/twg-io/twg/plugins/postgres/verdict"
)

// sieve writes rows one by one, in the order of their records, and leaves out the
// records that a table refuses. A window of statements shares a round trip and a
// savepoint. The server tells which one failed, so nothing is searched for, and a
// refusal costs at most three round trips however many rows there are.
type sieve struct {
	w *Writer
	// settle keeps or undoes the last window. It is sent with the next one.
	settle  []string
	refused map[record]error
	again   record // the last that was given a second try
}

const undoSQL = "rollback to twg"

var (
	keepWindow = []string{"release twg", "savepoint twg"}
	undoWindow = []string{undoSQL}
)

// maxPasses bounds how often a row is tried that lacks what a later row may bring.
const maxPasses = 8

// sift leaves deferrable constraints to the end, because rows may only be valid
// together. An error there names no row, so then it checks them after each one.
func (w *Writer) sift(ctx context.Context, rows []row) (map[record]error, error) {
	refused, err := w.siftAfter(ctx, "savepoint twg_all; set constraints all deferred", rows)
	if err != nil {
		return nil, err
	}
	if err := w.exec(ctx, "set constraints all immediate"); err == nil || !Refuses(err) {
		return refused, err
	}
	return w.siftAfter(ctx, "rollback to twg_all; set constraints all immediate", rows)
}

// siftAfter makes further passes for the rows that a foreign key refused.
func (w *Writer) siftAfter(ctx context.Context, setup string, rows []row) (map[record]error, error) {
	s := &sieve{w: w, refused: map[record]error{}}
	if err := w.exec(ctx, setup+"; savepoint twg"); err != nil {
		return nil, err
	}
	for pass, todo := 0, rows; pass < maxPasses && len(todo) > 0; pass++ {
		if err := s.pass(ctx, todo); err != nil {
			return nil, err
		}
		tried := len(todo)
		if todo = s.orphans(rows); len(todo) == tried {
			break
		}
	}
	return s.refused, w.exec(ctx, strings.Join(slices.Concat(s.settle, []string{"release twg"}), "; "))
}

func (s *sieve) pass(ctx context.Context, rows []row) error {
	for _, r := range rows {
		delete(s.refused, r.record())
	}
	for window := maxWindow; len(rows) > 0; {
		_, n := recordAt(rows, min(window, len(rows))-1)
		at, err := s.try(ctx, rows[:n])
		if err == nil {
			rows, window = rows[n:], min(2*window, maxWindow)
			continue
		}
		if at < 0 || at >= n {
			return err
		}
		if err = s.blame(ctx, rows[at], err); !Refuses(err) {
			return err
		}
		from, to := recordAt(rows, at)
		if from > 0 { // those before it first
			window = from
			continue
		}
		if s.triesAgain(rows[0].record(), err) {
			continue
		}
		if err := s.refuse(rows[0].record(), err); err != nil {
			return err
		}
		rows, window = rows[to:], max(window/2, 1)
	}
	return nil
}

func (s *sieve) try(ctx context.Context, rows []row) (at int, err error) {
	b := &pgconn.Batch{}
	for _, sql := range s.settle {
		b.ExecParams(sql, nil, nil, nil, nil)
	}
	if at, err = s.w.queue(b, rows); err != nil {
		return at, err
	}
	at, err = s.w.send(ctx, b, len(s.settle), rows)
	if s.settle = keepWindow; err != nil {
		s.settle = undoWindow
	}
	return at, err
}

// triesAgain is true once for an upsert that looks dropped. It may have lost to a row that it
// waited for, which only the next statement can see.
func (s *sieve) triesAgain(r record, cause error) bool {
	if !s.w.cfg.Upsert || !errors.Is(cause, verdict.ErrDropped) || s.again == r {
		return false
	}
	s.again = r
	return true
}

// refuse gives up early on a transaction that is certain to come again.
func (s *sieve) refuse(r record, cause error) error {
	s.refused[r] = cause
	if byForeignKey(cause) {
		return nil
	}
	return r.checkWhole(cause)
}

func (r record) checkWhole(cause error) error {
	if r.Batch.Typed.Whole {
		return nil
	}
	return fmt.Errorf("%w: position %d of %s: %s", ErrNeedsWhole, r.position(), r.Stream, printable(verdict.Reason(cause)))
}

// recordAt returns the rows of the record of rows[at]. They stand or fall together.
func recordAt(rows []row, at int) (from, to int) {
	rec := rows[at].record()
	for from = at; from > 0 && rows[from-1].record() == rec; {
		from--
	}
	for to = at + 1; to < len(rows) && rows[to].record() == rec; {
		to++
	}
	return from, to
}

// orphans are the rows that a foreign key refused, unless a later row of their key
// has been written.
func (s *sieve) orphans(rows []row) []row {
	out := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return !byForeignKey(s.refused[r.record()]) })
	if len(out) == 0 || !s.w.cfg.Upsert {
		return out
	}
	written, overtaken := map[string]bool{}, map[record]bool{}
	for _, r := range slices.Backward(rows) {
		if key := r.target.name + r.keyText(); s.refused[r.record()] == nil {
			written[key] = true
		} else if written[key] {
			overtaken[r.record()] = true
		}
	}
	return slices.DeleteFunc(out, func(r row) bool { return overtaken[r.record()] })
}
