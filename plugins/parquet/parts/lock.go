package parts

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/twg-io/twg/plugins/parquet/disk"
)

// ErrBusy says that somebody else holds the lock.
var ErrBusy = errors.New("another merge or a prune is at work there")

// TryLock takes the lock in dir that merges and prunes take turns by. Writers and
// readers never ask for it.
func TryLock(dir disk.Dir) (io.Closer, error) {
	lock, _, err := dir.Lock("merge.lock", nil)
	if lock == nil && err == nil {
		err = ErrBusy
	}
	return lock, err
}

// WhenFree calls f again for as long as it returns ErrBusy.
func WhenFree[T any](ctx context.Context, f func() (T, error)) (T, error) {
	for {
		out, err := f()
		if !errors.Is(err, ErrBusy) {
			return out, err
		}
		select {
		case <-ctx.Done():
			return out, fmt.Errorf("%w; try again when it has ended: %w", err, ctx.Err())
		case <-time.After(100 * time.Millisecond):
		}
	}
}
