//go:build services

package operator

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/postgres"
)

var (
	bin    string
	server *postgres.Server
)

func TestMain(m *testing.M) {
	var err error
	if server, err = postgres.Start(context.Background(), postgres.Config{}); err != nil {
		log.Fatal(err)
	}
	code := rig.Main(m, &bin, "cmd/twg", "plugins/kafka-source", "plugins/file-source", "plugins/socket-source", "plugins/parquet", "plugins/postgres", "plugins/zerobus", "examples/plugins/jsonl")
	if err := server.Close(); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

// world is a directory with the pipeline file p.hcl.
type world struct {
	t      *testing.T
	dir    string
	source source
	sinks  []sink // the first gates
}

// setup names the parts of a world.
type setup struct {
	source func(*world) source
	sinks  []func(*world) sink
}

func from(s func(*world) source, sinks ...func(*world) sink) setup { return setup{s, sinks} }

func newWorld(t *testing.T, s setup) *world {
	t.Parallel()
	w := &world{t: t, dir: t.TempDir()}
	w.source = s.source(w)
	text := "pipeline \"p\" {\nmax_record_bytes = \"1MiB\"\n" + w.source.block + "\n"
	for i, open := range s.sinks {
		k, role := open(w), ""
		if len(s.sinks) > 1 {
			role = []string{"role = \"primary-raw\"\ndurable = true", `role = "secondary"`}[i]
		}
		w.sinks = append(w.sinks, k)
		text += fmt.Sprintf("sink %q \"s%d\" {\n%s\nconfig {\n%s\n}\n}\n", k.plugin, i, role, k.config)
	}
	w.append("p.hcl", text+"}\n")
	return w
}

func (w *world) append(name, text string) {
	f, err := os.OpenFile(filepath.Join(w.dir, name), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	w.must(err)
	_, err = f.WriteString(text)
	w.must(err)
	w.must(f.Close())
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// sh runs a command line as a user would paste it, and checks its exit code and
// that it says each of the texts.
func (w *world) sh(line string, code int, says ...string) string {
	w.t.Helper()
	var out strings.Builder
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = w.dir, append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH")), &out, &out
	if got := rig.Start(w.t, cmd).End(); got != code {
		w.t.Fatalf("%s: exit code %d, want %d\n%s", line, got, code, &out)
	}
	for _, text := range says {
		if !strings.Contains(out.String(), text) {
			w.t.Fatalf("%s does not say %q:\n%s", line, text, &out)
		}
	}
	return out.String()
}

func (w *world) start(args ...string) *rig.Host {
	cmd := exec.Command(filepath.Join(bin, "twg"), args...)
	cmd.Dir = w.dir
	return rig.Start(w.t, cmd)
}

const catchUp = "twg run --until-caught-up p.hcl"

// suggested is the command with which an output ends a line.
func (w *world) suggested(out string) string {
	w.t.Helper()
	m := regexp.MustCompile(`(?m): (twg skip .* p\.hcl)$`).FindStringSubmatch(out)
	if m == nil {
		w.t.Fatalf("no command is suggested:\n%s", out)
	}
	return m[1]
}

// want checks the values in every sink, in alphabetical order.
func (w *world) want(values string) {
	w.t.Helper()
	for _, s := range w.sinks {
		if got := s.holds(); got != values {
			w.t.Fatalf("%s holds %q, want %q", s.plugin, got, values)
		}
	}
}

func (w *world) saved() []string {
	paths, _ := filepath.Glob(filepath.Join(w.dir, "twg-skipped", "*.json"))
	return paths
}
