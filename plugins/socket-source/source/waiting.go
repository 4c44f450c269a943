package source

import (
	"context"
	"errors"
	"net"
	"os"
	"syscall"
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
	for i, w := range waiting {
		r.queued.Store(int64(len(waiting) - i))
		if ctx.Err() == nil && r.takeSeat(ctx) {
			r.wg.Go(func() { r.attendWaiter(ctx, w) })
		} else {
			r.cutOff.Add(1)
			w.Close()
		}
	}
}

// attendWaiter does not wait again for a peer that has outstayed in the queue, or
// many idle ones would use up the drain.
func (r *reader) attendWaiter(ctx context.Context, w waiter) {
	if r.tls == nil && w.outstayed(time.Now()) {
		r.cutOff.Add(1)
		_ = w.Conn.(*net.TCPConn).CloseRead()
	}
	r.attend(ctx, w.Conn)
}

func acceptWaiting(l listener) (waiting []waiter, _ error) {
	defer l.Close()
	unlink(l)
	for hasEvent(l, unix.POLLIN) {
		if len(waiting) == maxWaiting {
			return waiting, errors.New("they keep coming")
		}
		_ = l.SetDeadline(time.Now().Add(patience))
		c, err := l.Accept()
		if err != nil {
			return waiting, err
		}
		waiting = append(waiting, newWaiter(c))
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

func withDescriptor(c syscall.Conn, use func(fd int)) {
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { use(int(fd)) })
	}
}

// hasEvent is also true of a broken socket.
func hasEvent(c syscall.Conn, event int16) (has bool) {
	withDescriptor(c, func(fd int) {
		for err := error(unix.EINTR); errors.Is(err, unix.EINTR); {
			var n int
			n, err = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: event}}, 0)
			has = n > 0
		}
	})
	return has
}
