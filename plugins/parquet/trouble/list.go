// Package trouble decides how long an error of the file system is tried again.
package trouble

import (
	"math"
	"slices"
	"syscall"
	"time"
)

const forever = time.Duration(math.MaxInt64)

// rule is a row of the table in docs/plugins/parquet.md.
type rule struct {
	codes    []syscall.Errno
	patience time.Duration
	advice   string
}

var rules = []rule{
	{[]syscall.Errno{syscall.ENOSPC, syscall.EDQUOT}, forever, "free some space or raise the quota; inodes count too (df -i)"},
	{[]syscall.Errno{syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.ENOLCK}, forever, "raise the limit on open files, memory or locks"},
	{[]syscall.Errno{syscall.EIO, syscall.ESTALE, syscall.ETIMEDOUT, syscall.ENOTCONN, syscall.ECONNABORTED, syscall.EAGAIN, syscall.EBUSY, syscall.EINTR}, 15 * time.Minute, "check the disk or the mount"},
	{[]syscall.Errno{syscall.EACCES, syscall.EPERM}, 5 * time.Minute, "let twg's user read and write the directory; after a command under sudo, chown -R it"},
	{[]syscall.Errno{syscall.EROFS}, 5 * time.Minute, "check the mount, and the kernel's log for disk errors; under systemd, create the directory and add it to the service's ReadWritePaths"},
	{[]syscall.Errno{syscall.ENOENT, syscall.ENOTDIR}, 5 * time.Minute, "mount or restore the directory, or correct dir"},
	{[]syscall.Errno{syscall.EFBIG}, 0, "lower max_file_bytes, or raise the limit on file size"},
	{[]syscall.Errno{syscall.ENAMETOOLONG, syscall.ELOOP}, 0, "correct dir"},
	{[]syscall.Errno{syscall.ENOTSUP, syscall.ENOSYS, syscall.EINVAL}, 0, "choose a directory on a local file system such as ext4 or XFS"},
}

var otherwise = rule{nil, 5 * time.Minute, "check the directory and its file system"}

func ruleFor(code syscall.Errno) *rule {
	for i := range rules {
		if slices.Contains(rules[i].codes, code) {
			return &rules[i]
		}
	}
	return &otherwise
}
