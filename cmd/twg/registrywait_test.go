package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

const withRegistry = `
registry "main" {
  url   = %q
  token = "hunter2-literal"
}
contract "users" {
  format   = "avro"
  registry = "main"
  subject  = "users-value"
}
pipeline "p" {
  contract = "users"
  source "numbers" {
    config { count = 0 }
  }
  sink "memory" "db" {
    config { caps = "{\"Shapes\":[\"%s\"]}" }
  }
}`

// registryFile writes a file whose registry fails its first requests, quoting their token.
func registryFile(t *testing.T, shape string, failures int64) (file string, requests *atomic.Int64) {
	requests = new(atomic.Int64)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) <= failures {
			http.Error(w, r.Header.Get("Authorization"), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintf(w, `{"subject":"users-value","version":1,"id":7,"schema":%q}`, `{"type":"record","name":"U","fields":[{"name":"age","type":"int"}]}`)
	}))
	t.Cleanup(server.Close)
	file = filepath.Join(t.TempDir(), "p.hcl")
	if err := os.WriteFile(file, fmt.Appendf(nil, withRegistry, server.URL, shape), 0o600); err != nil {
		t.Fatal(err)
	}
	return file, requests
}

func TestWhoAsksTheRegistry(t *testing.T) {
	const always = 1 << 30
	for _, c := range []struct {
		command, shape string
		failures       int64
		asks           bool
		code           int
		want           string
	}{
		{"validate", "table", always, false, exitOK, "is valid"},
		{"plan --explain", "table", always, false, exitOK, "pinned at the start"},
		{"run --until-caught-up", "raw", always, false, exitOK, "delivered 0"},
		{"run --connect-timeout 1ms", "table", always, true, exitEnvironment, "no schema within"},
		{"contract infer --subject users-value", "table", 0, true, exitOK, `column "age"`},
	} {
		file, requests := registryFile(t, c.shape, c.failures)
		var stdout, stderr strings.Builder
		code := Main(append(strings.Fields(c.command), file), nil, &stdout, &stderr, newFakeLauncher, newFakeRecoverer)
		out := stdout.String() + stderr.String()
		if code != c.code || requests.Load() > 0 != c.asks || !strings.Contains(out, c.want) || strings.Contains(out, "hunter2") {
			t.Errorf("%s: exit code %d after %d requests\n%s", c.command, code, requests.Load(), out)
		}
	}
}

func TestSinksGetTheColumnsOfALateRegistry(t *testing.T) {
	t.Parallel()
	file, _ := registryFile(t, "table", 1)
	a := &app{cli: &cli{LogLevel: "error"}, stderr: os.Stderr, newLauncher: newFakeLauncher}
	f, err := a.checkFile(t.Context(), file)
	if err != nil || f.diags.HasErrors() {
		t.Fatal(err, f)
	}
	if got := f.pipelines[0].gate().plugin.settings.Contracts(); len(got) != 1 || len(got[0].Columns) == 0 {
		t.Errorf("the sink was configured with %v", got)
	}
}
