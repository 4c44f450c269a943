package source

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"github.com/twg-io/twg/sdk"
)

// outage lets a step fail for a time, and says how often it was tried.
func outage(t *testing.T, at step, cause error, lasts time.Duration) (tries int, err error) {
	synctest.Test(t, func(*testing.T) {
		r := &reader{set: &Settings{Listen: "unix:s", ListenTimeout: 10 * time.Second}, sparse: newSparse(slog.New(slog.DiscardHandler))}
		over := time.Now().Add(lasts)
		_, err = persist(context.Background(), r, at, func() (net.Conn, error) {
			if tries++; time.Now().Before(over) && tries < 1e6 {
				return nil, &net.OpError{Op: string(at), Err: cause}
			}
			return nil, nil
		})
	})
	return tries, err
}

func TestEveryErrorCode(t *testing.T) {
	for at, afterLong := range map[step]sdk.Kind{listening: sdk.KindRetryable, accepting: 0} {
		for code := syscall.Errno(1); code < 134; code++ {
			listed := slices.ContainsFunc(passingErrors, func(p passing) bool { return p.step == at && slices.Contains(p.codes, code) })
			tries, short := outage(t, at, code, 9*time.Second)
			_, long := outage(t, at, code, time.Minute)
			if listed && (short != nil || tries > 50 || sdk.KindOf(long) != afterLong) || !listed && (tries != 1 || sdk.KindOf(short) != sdk.KindFatal) {
				t.Errorf("%s, %s: %d tries and %v in nine seconds, %v in a minute", at, unix.ErrnoName(code), tries, short, long)
			}
		}
	}
}

func TestNameThatResolvesLate(t *testing.T) {
	if _, err := outage(t, listening, &net.DNSError{IsNotFound: true}, time.Second); err != nil {
		t.Error(err)
	}
}

func TestPassingErrorsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/plugins/socket-source.md")
	if err != nil {
		t.Fatal(err)
	}
	policy := map[step]string{listening: "`listen_timeout` | the source is opened anew", accepting: "as long as it lasts | connected peers go on, new ones wait"}
	for _, p := range passingErrors {
		var names []string
		for _, code := range p.codes {
			names = append(names, unix.ErrnoName(code))
		}
		if row := fmt.Sprintf("| %s | %s | %s | %s |", p.step, strings.Join(names, ", "), p.meaning, policy[p.step]); !strings.Contains(string(page), row) {
			t.Errorf("the page lacks the row\n%s", row)
		}
	}
}
