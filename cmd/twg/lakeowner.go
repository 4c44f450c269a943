package main

import (
	"log/slog"
	"os"
	"syscall"
)

// warnOfSudo tells root that the files it makes in another user's directory stay its own.
func warnOfSudo(log *slog.Logger, user int, dir string) {
	info, err := os.Stat(dir)
	if user != 0 || err != nil {
		return
	}
	if owner := info.Sys().(*syscall.Stat_t).Uid; owner != 0 {
		log.Warn("running as root in another user's directory; hosts of that user may be unable to use new files, so run commands as that user, or chown -R afterwards", "dir", dir, "owner", owner)
	}
}
