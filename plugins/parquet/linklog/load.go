package linklog

import (
	"errors"
	"io/fs"
	"slices"
)

// load reads the commits up to newest, back to a checkpoint.
func (l *Log[C]) load(newest uint64) error {
	back, err := l.readBack(newest)
	if err != nil {
		return err
	}
	l.codec.Reset()
	return l.applyAll(newest, back)
}

// readBack returns the commits from newest down to a checkpoint, or to the first.
func (l *Log[C]) readBack(newest uint64) (back []C, _ error) {
	for n := newest; n > 0; n-- {
		c, err := l.read(n)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, l.missing(n, newest)
		}
		if err != nil {
			return nil, err
		}
		back = append(back, c)
		if l.codec.IsCheckpoint(c) {
			break
		}
	}
	return back, nil
}

func (l *Log[C]) applyAll(newest uint64, back []C) error {
	l.last, l.previous, l.unpaid = newest-uint64(len(back)), 0, 0
	l.checkpoint.Store(0)
	for _, c := range slices.Backward(back) {
		if err := l.apply(c); err != nil {
			return l.damaged(l.last+1, err)
		}
	}
	return nil
}

// catchUp goes on from a checkpoint beyond all that was read. If there is none, the
// directory was not cleaned up but emptied or restored.
func (l *Log[C]) catchUp() bool {
	newest, err := l.scan(false)
	if err != nil || newest <= l.last {
		return false
	}
	back, err := l.readBack(newest)
	if err != nil || newest-uint64(len(back)) < max(l.last, 1) {
		return false
	}
	if err := l.applyAll(newest, back); err != nil {
		l.broken = err
		return false
	}
	return true
}
