package source

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// linesOf keeps what was logged.
type linesOf struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *linesOf) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *linesOf) has(part string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.text.String(), part)
}

func TestTheClientsWarningsThatMisleadAreLeftOut(t *testing.T) {
	for msg, shown := range map[string]bool{
		"unable to open connection to broker": true,
		"group manage loop errored":           false,
		"metadata has a new ID for a topic we already hold: the topic was deleted and recreated": false,
	} {
		said := new(linesOf)
		clientLog{slog.New(slog.NewTextHandler(said, nil)), new(sparse)}.Log(kgo.LogLevelWarn, msg)
		if said.has(msg) != shown {
			t.Errorf("%q: shown is %t", msg, !shown)
		}
	}
}
