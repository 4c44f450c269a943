package source

import "golang.org/x/sys/unix"

const hangup = unix.POLLHUP
