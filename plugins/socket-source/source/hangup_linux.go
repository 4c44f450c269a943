package source

import "golang.org/x/sys/unix"

// hangup is the event of a peer that has ended its writing, even with data still unread.
const hangup = unix.POLLRDHUP
