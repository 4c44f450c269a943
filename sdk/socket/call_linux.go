package socket

import (
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

const (
	// maxCall bounds a call's bytes, since the collector has to wait for its end.
	maxCall = 1 << 20
	// maxUnwatched is how long a goroutine may run on without being preempted.
	maxUnwatched = 50 * time.Millisecond
)

// watched says that a timer is pending, which the monitor thread does not sleep past.
var watched atomic.Bool

// call reads into or writes from p, which is not empty.
func call(trap, fd uintptr, p []byte) (int, syscall.Errno) {
	for {
		switch n, errno := callOnce(trap, fd, p[:min(len(p), maxCall)]); errno {
		case 0:
			return int(n), 0
		case syscall.EINTR:
		default:
			return 0, errno
		}
	}
}

// callOnce announces a call now and then, because it is the monitor thread that preempts
// goroutines. Were it never woken, a long computation could hold up everything else.
func callOnce(trap, fd uintptr, p []byte) (n uintptr, errno syscall.Errno) {
	if watched.Load() {
		n, _, errno = syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
		return n, errno
	}
	watched.Store(true)
	time.AfterFunc(maxUnwatched, func() { watched.Store(false) })
	n, _, errno = syscall.Syscall(trap, fd, uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
	return n, errno
}
