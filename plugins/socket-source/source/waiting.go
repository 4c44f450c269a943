package source

import (
	"context"
	"errors"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// maxWaiting is above the usual length of a listener's queue, which peers may keep refilling.
const maxWaiting = 1 << 14

// attendWaiting closes the listener and serves the peers in its queue, whose writes have succeeded.
func (r *reader) attendWaiting(ctx context.Context, l listener) {
	waiting, err := acceptWaiting(l)
	if err != nil {
		r.log.Warn("peers that wait to be accepted are disconnected, and what they sent is lost", "error", err)
	}
	defer r.queued.Store(0)
	for i, c := range waiting {
		r.queued.Store(int64(len(waiting) - i))
		if ctx.Err() == nil && r.takeSeat(ctx) {
			r.wg.Go(func() { r.attend(ctx, c) })
		} else {
			r.cutOff.Add(1)
			c.Close()
		}
	}
}

func acceptWaiting(l listener) (waiting []net.Conn, _ error) {
	defer l.Close()
	unlink(l)
	for hasWaiting(l) {
		if len(waiting) == maxWaiting {
			return waiting, errors.New("they keep coming")
		}
		_ = l.SetDeadline(time.Now().Add(patience))
		c, err := l.Accept()
		if err != nil {
			return waiting, err
		}
		waiting = append(waiting, c)
	}
	return waiting, nil
}

// unlink keeps further peers out of a unix socket's queue. TCP has nothing like it.
func unlink(l listener) {
	if u, ok := l.(*net.UnixListener); ok {
		u.SetUnlinkOnClose(false)
		os.Remove(u.Addr().String())
	}
}

func hasWaiting(l listener) (waiting bool) {
	if raw, err := l.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { waiting = isReadable(fd) })
	}
	return waiting
}

func isReadable(fd uintptr) bool {
	for {
		if n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0); !errors.Is(err, unix.EINTR) {
			return n > 0
		}
	}
}
