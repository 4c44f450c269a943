package socket

import (
	"syscall"
	"unsafe"
)

// maxCall bounds a call's bytes, since the collector has to wait for its end.
const maxCall = 1 << 20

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

func callOnce(trap, fd uintptr, p []byte) (n uintptr, errno syscall.Errno) {
	if watched() {
		n, _, errno = syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
	} else {
		n, _, errno = syscall.Syscall(trap, fd, uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
	}
	return n, errno
}
