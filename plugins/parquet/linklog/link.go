package linklog

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/disk"
)

// link tries to make t, which is c, the next commit. false: another writer
// was first.
func (l *Log[C]) link(t *Temp, c C) (bool, error) {
	if err := l.relyOn(); err != nil { // n only after an fsync that covers n-1
		return false, err
	}
	n := l.last + 1
	// With n+1 there, n is taken, or was lost and must not be filled.
	if next, err := l.dir.Exists(l.name(n + 1)); err != nil || next {
		return false, err
	}
	if gone, err := l.gone(); gone != nil || err != nil {
		return false, err
	}
	err := l.dir.Link(t.name, l.name(n))
	faultpoint.Hit("link")
	if err != nil {
		if own, rerr := l.isThere(n, c); !own {
			if errors.Is(rerr, fs.ErrNotExist) {
				rerr = l.explainLink(err)
			}
			return false, rerr
		}
	}
	return true, l.guard(n)
}

// explainLink is for a file that vanished, or a taken name that cannot be opened.
func (l *Log[C]) explainLink(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s%w", disk.Caveat(l.dir), err)
	}
	return err
}

// isThere reports whether commit n is c. Whatever link said, the file that is
// there has the last word: a server may have done the work and lost the
// answer.
func (l *Log[C]) isThere(n uint64, c C) (bool, error) {
	there, err := l.read(n)
	return err == nil && l.codec.ID(there) == l.codec.ID(c), err
}

// guard makes sure, after n was linked, that no one had used the number
// before and removed it.
func (l *Log[C]) guard(n uint64) error {
	gone, err := l.replaced()
	if gone != nil {
		l.takeBack(n)
		err = gone
	}
	if err != nil {
		return l.breakWith(err)
	}
	return nil
}

// replaced is gone that does not go by the name alone.
func (l *Log[C]) replaced() (gone, err error) {
	if gone, err = l.gone(); gone != nil || err != nil {
		return gone, err
	}
	return l.relinked()
}

// relinked notices that the newest commit that was read is gone although its name
// is there: another sleeper linked that number, and has not taken it back.
func (l *Log[C]) relinked() (gone, err error) {
	if l.last == 0 {
		return nil, nil
	}
	same, err := l.isThere(l.last, l.newest)
	if same || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return moved{fmt.Errorf("commit %d (%s), which was read, is gone", l.last, l.name(l.last))}, nil
}

// takeBack spares an n that has a successor. It may be a true commit, which others
// have built on before they removed all below it.
func (l *Log[C]) takeBack(n uint64) {
	if next, err := l.dir.Exists(l.name(n + 1)); err == nil && !next {
		_ = l.dir.Remove(l.name(n))
	}
}

// gone says why the newest commit that was read is there no longer, if so:
// older ones are removed first, so with it all after it were there. err: it is
// not known.
func (l *Log[C]) gone() (gone, err error) {
	if l.last > 0 {
		there, err := l.dir.Exists(l.name(l.last))
		if err == nil && !there {
			gone = moved{fmt.Errorf("commit %d (%s), which was read, is gone", l.last, l.name(l.last))}
		}
		return gone, err
	}
	newest, err := l.scan(false)
	if err != nil || newest <= 1 {
		return nil, err
	}
	second, err := l.dir.Exists(l.name(2))
	if err == nil && !second {
		gone = moved{fmt.Errorf("commit %d appeared in a log that was empty", newest)}
	}
	return gone, err
}
