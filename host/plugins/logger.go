package plugins

import (
	"context"
	"io"
	"log/slog"
	"math"
	"slices"

	"github.com/hashicorp/go-hclog"
)

// newHclog forwards go-plugin's log to the host's. A plugin's lines keep their
// level; go-plugin's own become debug lines.
func newHclog(to *slog.Logger, w *waits) hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{Level: hclog.Debug, Output: io.Discard})
	l.RegisterSink(slogSink{to, w})
	return l
}

type slogSink struct {
	to    *slog.Logger
	waits *waits
}

// Accept implements hclog.SinkAdapter. A name marks a plugin's own line.
func (s slogSink) Accept(name string, level hclog.Level, msg string, args ...any) {
	if s.waits.take(msg, args) {
		return
	}
	to := slog.LevelDebug
	if name != "" && name != "stdio" {
		to = levels[level]
	}
	s.to.Log(context.Background(), to, msg, withIntegers(withoutTime(args))...)
}

// withoutTime drops a plugin's timestamp, since the host adds its own.
func withoutTime(args []any) []any {
	for i := 0; i+1 < len(args); i += 2 {
		if args[i] == "timestamp" {
			return slices.Delete(slices.Clone(args), i, i+2)
		}
	}
	return args
}

// withIntegers undoes JSON's making floats of them, which would print a position as 6.7e+07.
func withIntegers(args []any) []any {
	args = slices.Clone(args)
	for i, a := range args {
		if n, ok := a.(float64); ok && n == math.Trunc(n) && math.Abs(n) <= 1<<53 {
			args[i] = int64(n)
		}
	}
	return args
}

var levels = map[hclog.Level]slog.Level{
	hclog.Trace: slog.LevelDebug, hclog.Debug: slog.LevelDebug, hclog.Info: slog.LevelInfo,
	hclog.Warn: slog.LevelWarn, hclog.Error: slog.LevelError,
}
