package lanes

import (
	"context"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
)

// use opens the log unless it is open and sound, and follows a plain log that
// has ended to its continuation.
func (s *Store) use(ctx context.Context) error {
	if !s.sound() {
		if err := s.reopen(ctx); err != nil {
			return err
		}
	}
	if !s.st.final {
		return nil
	}
	if err := s.carryOver(ctx); err != nil {
		s.log.Close() // its directory may have failed an fsync
		s.log = nil
		return err
	}
	return s.reopen(ctx)
}

func (s *Store) sound() bool {
	if s.log == nil || s.log.Broken() != nil {
		return false
	}
	if s.form != undecided {
		return true
	}
	now, err := formOf(s.dir)
	return err == nil && now == undecided
}

func (s *Store) reopen(ctx context.Context) error {
	dir, err := s.open()
	if err != nil {
		return err
	}
	if err = s.openIn(ctx, dir); err != nil {
		dir.Close()
	}
	return err
}

func (s *Store) openIn(ctx context.Context, dir disk.Dir) error {
	f, err := formOf(dir)
	if err != nil {
		return err
	}
	st := newState()
	l, err := linklog.Open(ctx, dir, f.codec(st))
	if f == plain {
		if marked, _ := dir.Exists(wrappedMark); marked {
			return errConverted // while it was read
		}
	}
	if err != nil {
		return err
	}
	l.Every = s.every
	if s.log != nil {
		s.log.Close()
	}
	s.dir, s.log, s.st, s.form = dir, l, st, f
	return nil
}

// decide makes an empty log a wrapped one, before its first commit.
func (s *Store) decide() error {
	if s.form != undecided {
		return nil
	}
	err := s.log.Mark(wrappedMark)
	if err == nil {
		s.form = wrapped
	}
	return err
}
