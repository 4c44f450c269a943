package plugins

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
)

const (
	tailLines    = 20
	tailLineSize = 1 << 10
	tailFrames   = 2 // of each stack
)

// routine matches log records below the level of errors. They are in the host's
// log already and do not explain why a process ended.
var routine = regexp.MustCompile(`^\{.*"@level":"(trace|debug|info|warn)"`)

// stackFrame matches those of Java and Node. They follow their exception, and would push
// it out of the tail.
var stackFrame = regexp.MustCompile(`^\s+at `)

// tail keeps the last lines that a plugin wrote, for errors.
type tail struct {
	mu     sync.Mutex
	lines  []string
	open   []byte // the line that has not ended yet
	frames int    // how many lines in a row were stack frames
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range p {
		switch {
		case b == '\n':
			t.end()
		case len(t.open) < tailLineSize:
			t.open = append(t.open, b)
		}
	}
	return len(p), nil
}

func (t *tail) end() {
	if t.frames++; !stackFrame.Match(t.open) {
		t.frames = 0
	}
	if len(t.open) > 0 && t.frames <= tailFrames && !routine.Match(t.open) {
		t.lines = append(t.lines, readable(string(t.open)))
	}
	t.open = t.open[:0]
	if len(t.lines) > tailLines {
		t.lines = slices.Delete(t.lines, 0, len(t.lines)-tailLines)
	}
}

// String is empty or begins on a new line.
func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.open) > 0 {
		t.end()
	}
	if len(t.lines) == 0 {
		return ""
	}
	return "\n  stderr: " + strings.Join(t.lines, "\n  stderr: ")
}

// readable formats a structured log line for display.
func readable(line string) string {
	var m map[string]any
	if json.Unmarshal([]byte(line), &m) != nil || m["@message"] == nil {
		return line
	}
	out := fmt.Sprintf("%v: %v", m["@level"], m["@message"])
	for _, k := range slices.Sorted(maps.Keys(m)) {
		if !strings.HasPrefix(k, "@") {
			out += fmt.Sprintf(" %s=%v", k, m[k])
		}
	}
	return out
}
