package lanes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
)

// errConverted makes a call begin again with the wrapped log.
var errConverted = fmt.Errorf("the log was converted: %w", linklog.ErrMoved)

// HasPlainFiles reports whether Convert has work to do in dir.
func HasPlainFiles(dir disk.Dir) (bool, error) {
	names, err := dir.List()
	return len(commits(names, suffix)) > 0, err
}

// Convert turns a plain log into a wrapped one while others use it. A final
// commit ends the plain log; whoever reads that commit carries the state over,
// so a crash in between keeps nobody waiting.
func (s *Store) Convert(ctx context.Context) error {
	return s.with(ctx, "convert "+Dir, func() error {
		if s.form == plain {
			return s.endPlainLog(ctx)
		}
		if err := s.emptyLockFile(); err != nil || s.form != wrapped {
			return err
		}
		return s.removePlainLog()
	})
}

func (s *Store) endPlainLog(ctx context.Context) error {
	if err := s.refuseTwoLogs(ctx); err != nil {
		return err
	}
	err := s.log.Renew(ctx, func() (*linklog.Temp, *entry, error) {
		if s.st.final {
			return nil, nil, linklog.ErrNothing
		}
		e := s.st.whole()
		e.final = true
		return s.log.Plain(e)
	})
	if err != nil {
		return err
	}
	return errConverted
}

// refuseTwoLogs is for a wrapped log that was left behind when somebody went
// back to an earlier twg: it would be taken for the plain log's continuation.
func (s *Store) refuseTwoLogs(ctx context.Context) error {
	names, err := s.dir.List()
	if err != nil {
		return err
	}
	return s.log.Current(ctx, func() error {
		if s.st.final || len(commits(names, wrappedSuffix)) == 0 {
			return nil
		}
		return rejected("the *%s files in %s are out of date, since an earlier twg has used the directory after them: remove them and try again", wrappedSuffix, s.dir.Path())
	})
}

// carryOver begins the wrapped log with the state of the plain one that has
// ended, unless another process was first.
func (s *Store) carryOver(ctx context.Context) error {
	next := newState()
	log, err := linklog.Open(ctx, s.dir, wrapped.codec(next)) // its fsync covers the final commit
	if err != nil {
		return err
	}
	err = log.Renew(ctx, func() (*linklog.Temp, *entry, error) {
		if next.begun {
			return nil, nil, linklog.ErrNothing
		}
		e := s.st.whole()
		e.final = false
		return log.Plain(e)
	})
	if err != nil {
		return err
	}
	return log.Mark(wrappedMark)
}

// removePlainLog goes in ascending order, as linklog demands.
func (s *Store) removePlainLog() error {
	names, err := s.dir.List()
	if err != nil {
		return err
	}
	for _, name := range commits(names, suffix) {
		if err := s.dir.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return s.dir.Sync()
}

// emptyLockFile clears the note that an earlier twg left in the file itself.
func (s *Store) emptyLockFile() error {
	names, err := s.dir.List()
	if err != nil || !slices.Contains(names, lockName) {
		return err
	}
	lock, _, err := s.dir.Lock(lockName, nil)
	if lock == nil {
		return err
	}
	return lock.Close()
}
