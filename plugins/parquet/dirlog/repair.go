package dirlog

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
)

// Commits lists the commits that are there now, ascending.
func (l *Log) Commits(ctx context.Context) (numbers []uint64, err error) {
	err = l.log.Current(ctx, func() error {
		numbers, err = l.log.Numbers()
		return err
	})
	return numbers, err
}

// NeedsRepair reports whether commit n is a file that some readers cannot open.
// One that was pruned or merged meanwhile needs none.
func (l *Log) NeedsRepair(n uint64) (bool, error) {
	return l.ifOld(n, func(*io.SectionReader, *rawfile.Repair) error { return nil })
}

// Repair gives commit n a footer that every reader accepts, and reports whether
// it had to. Its pages and all that it says to the log stay the same, so other
// processes need not know.
func (l *Log) Repair(n uint64) (bool, error) {
	return l.ifOld(n, func(old *io.SectionReader, plan *rawfile.Repair) error {
		if err := footer.CheckBody(old, old.Size()); err != nil {
			return l.log.Damaged(n, err)
		}
		return l.log.Replace(n, io.MultiReader(io.LimitReader(old, plan.Body), bytes.NewReader(plan.Footer)))
	})
}

func (l *Log) ifOld(n uint64, do func(*io.SectionReader, *rawfile.Repair) error) (bool, error) {
	r, err := l.log.OpenCommit(n)
	if err != nil {
		return false, unlessPruned(err)
	}
	defer r.Close()
	plan, err := rawfile.PlanRepair(r, r.Size())
	if err != nil {
		return false, l.log.Damaged(n, err)
	}
	if plan == nil {
		return false, nil
	}
	err = do(io.NewSectionReader(r, 0, r.Size()), plan)
	return err == nil, unlessPruned(err)
}

func unlessPruned(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
