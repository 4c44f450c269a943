package plugins

import (
	"log/slog"
	"time"
)

// Options control how plugins are launched. The zero value gives the defaults, with
// no lock file.
type Options struct {
	// Logger gets what plugins log. Nil: slog's default.
	Logger *slog.Logger
	// Lock, if set, has the digests that plugins must have.
	Lock *Lock
	// StartTimeout limits the wait for a process's first answer, and for that to Configure
	// in LaunchConfigured and under a Supervisor. The default is 15 s.
	StartTimeout time.Duration
	// PingInterval: see wire.Options. Zero: 5 s.
	PingInterval time.Duration
}

func (o Options) startTimeout() time.Duration {
	if o.StartTimeout <= 0 {
		return 15 * time.Second
	}
	return o.StartTimeout
}

func (o Options) logger() *slog.Logger {
	if o.Logger == nil {
		return slog.Default()
	}
	return o.Logger
}
