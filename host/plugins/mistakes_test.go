package plugins

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestAWrongHandshakeIsExplained(t *testing.T) {
	long := strings.Repeat("A", 62)
	for line, want := range map[string]string{
		"":                               "its first line is empty",
		"starting":                       "logs to standard error",
		"1|1|unix|/none":                 "must have the form",
		"1|1|uds|/none|grpc|" + long:     "must have the form",
		"1|1|unix|/none|grpc|":           "has no certificate",
		"1|1|unix|/none|grpc|" + long:    "must be DER",
		"1|1|unix|/none|grpc|AA==":       "without = at the end",
		"1|1|unix|/none|grpc|-----BEGIN": "must be DER",
	} {
		t.Run(want, func(t *testing.T) {
			f := writeFile(t, t.TempDir(), "x", fmt.Sprintf("#!/bin/sh\necho '%s'; exec sleep 60\n", line))
			_, err := Launch(t.Context(), f, Options{})
			if wantError(t, err, want); Killed(err) || (sdk.KindOf(err) == sdk.KindFatal) != (line == "starting") {
				t.Errorf("%v is %v; taken for a kill: %v", err, sdk.KindOf(err), Killed(err))
			}
		})
	}
}

func TestAHandshakeWithoutItsEndIsExplained(t *testing.T) {
	f := writeFile(t, t.TempDir(), "x", "#!/bin/sh\nprintf '1|1|unix|/none|grpc|'; exec sleep 60\n")
	_, err := Launch(t.Context(), f, Options{StartTimeout: 200 * time.Millisecond})
	wantError(t, err, "a whole line on standard output")
}

func TestAServerWithoutTLSIsExplained(t *testing.T) {
	_, err := Launch(t.Context(), install(t, t.TempDir(), "plain"), Options{})
	wantError(t, err, "serve TLS with the certificate that it prints")
}

func TestALongLineOfOutputBlocksNothing(t *testing.T) {
	launch(t, install(t, t.TempDir(), "prints"), Options{})
}

func TestASlowConfigureIsReportedAndEndsOnlyWithItsContext(t *testing.T) {
	said := make(logLines, 100)
	p := launch(t, install(t, t.TempDir(), "mute"), Options{Logger: slog.New(slog.NewTextHandler(said, nil))})
	p.patience = time.Millisecond
	ctx, cancel := context.WithTimeoutCause(t.Context(), 100*time.Millisecond, errors.New("the caller gave up"))
	defer cancel()
	_, _, err := p.Configure(ctx, sdk.Settings{})
	wantError(t, err, "configure plugin mute: the caller gave up")
	if line := get(t, said, "warning"); !strings.Contains(line, "Configure") {
		t.Errorf("the log says %q", line)
	}
}

func TestASourceWithoutOriginGetsAWarning(t *testing.T) {
	_, diags, err := launch(t, install(t, t.TempDir(), "undeclared"), Options{}).Configure(t.Context(), sdk.Settings{})
	if err != nil || len(diags) != 1 || diags.HasErrors() {
		t.Errorf("got %v, %v", diags, err)
	}
}

func TestGRPCsLimitOnMessagesIsExplained(t *testing.T) {
	p := launch(t, install(t, t.TempDir(), "foreign"), Options{})
	_, _, err := p.Configure(t.Context(), sdk.NewSettings(make([]byte, 5<<20)))
	wantError(t, err, "must accept messages of 256 MiB")
}

func TestASinkThatGrantsNothingIsReported(t *testing.T) {
	said := make(logLines, 100)
	p := launch(t, install(t, t.TempDir(), "foreign"), Options{Logger: slog.New(slog.NewTextHandler(said, nil)), PingInterval: time.Second})
	if _, err := p.Sink(sdk.Capabilities{}).Open(t.Context(), sdk.Session{ID: 1, Fail: func(error) {}}); err != nil {
		t.Fatal(err)
	}
	if line := get(t, said, "warning"); !strings.Contains(line, "grants no credit") || !strings.Contains(line, "batches_left=0") {
		t.Errorf("the log says %q", line)
	}
}

func TestAPluginWithoutShutdownGetsSIGTERM(t *testing.T) {
	p := launch(t, install(t, t.TempDir(), "foreign"), Options{})
	p.Stop(t.Context())
	if get(t, p.Done(), "end"); !strings.Contains(p.exitReason(), "signal 15") {
		t.Errorf("it %s", p.exitReason())
	}
}

func TestWhatAWrapperHasStartedEndsWithIt(t *testing.T) {
	dir := t.TempDir()
	noted := filepath.Join(dir, "pid")
	script := fmt.Sprintf("#!/bin/sh\nsh -c 'printf $$ > %s; exec %s'\nexit\n", noted, install(t, dir, "foreign").Path)
	p := launch(t, writeFile(t, dir, "wrapper", script), Options{})
	inner := must(strconv.Atoi(string(must(os.ReadFile(noted)))))
	syscall.Kill(p.PID(), syscall.SIGKILL)
	eventually(t, 10*time.Second, "the wrapped program ends", func() bool { return !alive(inner) })
}

func TestALongStackLeavesItsExceptionInTheTail(t *testing.T) {
	var last tail
	fmt.Fprint(&last, "IOException: too large\n", strings.Repeat("\tat a.b(C.java:1)\n", 50))
	if got := last.String(); !strings.Contains(got, "too large") || strings.Count(got, "C.java") != 2 {
		t.Errorf("the tail is %q", got)
	}
}
