package plugins

import (
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Wait is what a plugin has reported by sdk.Waiting.
type Wait struct {
	sdk.Wait
	Since time.Time
}

// maxWaits limits the waits kept per process.
const maxWaits = 64

// waits are those of one process, oldest first. They end with it.
type waits struct {
	mu   sync.Mutex
	list []Wait
}

// take reports whether a log record came from sdk.Waiting or sdk.DoneWaiting,
// and applies it if so.
func (w *waits) take(msg string, args []any) bool {
	switch msg {
	case "twg.waiting":
		until, _ := time.Parse(time.RFC3339Nano, attribute(args, "until")) // zero if there is none
		w.begin(sdk.Wait{Key: attribute(args, "key"), Reason: attribute(args, "reason"), Until: until})
	case "twg.done_waiting":
		w.end(attribute(args, "key"))
	default:
		return false
	}
	return true
}

func (w *waits) begin(x sdk.Wait) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if i := slices.IndexFunc(w.list, func(o Wait) bool { return o.Key == x.Key }); i >= 0 {
		w.list[i].Wait = x
	} else if len(w.list) < maxWaits {
		w.list = append(w.list, Wait{x, time.Now()})
	}
}

func (w *waits) end(key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.list = slices.DeleteFunc(w.list, func(o Wait) bool { return o.Key == key })
}

func (w *waits) all() []Wait {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.list)
}

func attribute(args []any, name string) string {
	for i := 0; i+1 < len(args); i += 2 {
		if args[i] == name {
			text, _ := args[i+1].(string)
			return text
		}
	}
	return ""
}
