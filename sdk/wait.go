package sdk

import (
	"log/slog"
	"sync"
	"time"
)

// Wait is something outside of a plugin that keeps it from moving records.
type Wait struct {
	// Key tells a plugin's waits apart. Users do not see it.
	Key string
	// Reason is one line for users, without secrets: "table events is locked
	// by process 4711 (psql)".
	Reason string
	// Until is when the wait ends at the latest; zero if that is not known.
	Until time.Time
}

// waits holds the keys of this process's waits.
var waits = struct {
	sync.Mutex
	keys map[string]bool
}{keys: map[string]bool{}}

// Waiting tells the host that this plugin waits. Another call with the same
// Key replaces the reason. Once a wait has lasted a few seconds the host shows
// it in its log, /ready, twg top and the progress line, so the plugin need not
// log it too. The wait ends with [DoneWaiting] or with the process.
//
// It travels as a debug record of slog's default logger, where a test can see
// it: the message "twg.waiting" with the attributes key, reason and until.
func Waiting(w Wait) {
	until := ""
	if !w.Until.IsZero() {
		until = w.Until.UTC().Format(time.RFC3339Nano)
	}
	waits.Lock()
	defer waits.Unlock()
	waits.keys[w.Key] = true
	slog.Debug("twg.waiting", "key", w.Key, "reason", w.Reason[:min(len(w.Reason), maxReason)], "until", until)
}

// maxReason keeps the record far below the longest line that a host parses.
const maxReason = 4 << 10

// DoneWaiting ends the wait with this key, by the record "twg.done_waiting".
// If there is none it does nothing, cheaply enough to be called for each batch.
func DoneWaiting(key string) {
	waits.Lock()
	defer waits.Unlock()
	if waits.keys[key] {
		delete(waits.keys, key)
		slog.Debug("twg.done_waiting", "key", key)
	}
}

// IsWaiting reports whether this process has a wait that has not ended.
func IsWaiting() bool {
	waits.Lock()
	defer waits.Unlock()
	return len(waits.keys) > 0
}
