package source

import (
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"syscall"

	"github.com/twg-io/twg/sdk"
)

// serve listens, announces the stream and takes peers until the intake ends.
func (r *reader) serve(ctx context.Context) {
	l, err := r.listen(r.intake)
	if err != nil {
		if r.intake.Err() == nil {
			r.fail(err)
		}
		return
	}
	defer l.Close()
	r.stream.set(func() { r.stream.assigned = true })
	err = r.events.Assigned(ctx, []sdk.Assignment{{Stream: r.stream.id, Committed: sdk.NoPosition, Initial: sdk.StartEarliest}})
	if err == nil {
		err = r.accept(ctx, l.(listener))
	}
	if err != nil {
		r.fail(err)
	}
}

// listen gets the address. Another process of this plugin may still have it for
// a moment.
func (r *reader) listen(ctx context.Context) (net.Listener, error) {
	return persist(ctx, r, listening, func() (net.Listener, error) { return r.tryListen(ctx) })
}

func (r *reader) tryListen(ctx context.Context) (net.Listener, error) {
	network, address := r.set.address()
	if network == "tcp" {
		return (&net.ListenConfig{}).Listen(ctx, network, address)
	}
	removeStale(address)
	l, err := (&net.ListenConfig{}).Listen(ctx, network, address)
	if err != nil {
		return nil, err
	}
	mode, _ := strconv.ParseUint(r.set.UnixMode, 8, 32) // it was checked
	if err := os.Chmod(address, os.FileMode(mode)); err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// removeStale removes a socket that a process left that was killed: one that
// nobody listens at.
func removeStale(path string) {
	info, err := os.Lstat(path)
	if err != nil || info.Mode().Type() != os.ModeSocket {
		return
	}
	c, err := net.Dial("unix", path)
	if err == nil {
		c.Close()
	} else if errors.Is(err, syscall.ECONNREFUSED) {
		os.Remove(path)
	}
}
