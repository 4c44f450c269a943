//go:build services

package typed

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/cache"
	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/postgres"
)

// bin holds the product's programs.
var bin string

func TestMain(m *testing.M) {
	os.Exit(rig.Main(m, &bin, "cmd/twg", "plugins/kafka-source", "plugins/postgres", "plugins/parquet"))
}

func must(t *testing.T, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

// servers are shared by the cases of a test.
type servers struct {
	postgres *postgres.Server
	registry string

	python    sync.Mutex
	questions io.WriteCloser
	answers   *json.Decoder
}

func startServers(t *testing.T, registry string) *servers {
	s := &servers{registry: registry}
	s.startPython(t)
	var err error
	s.postgres, err = postgres.Start(context.WithoutCancel(t.Context()), postgres.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, s.postgres.Close()) })
	return s
}

func (s *servers) startPython(t *testing.T) {
	python, err := cache.Python("typed", "testdata/requirements.txt")
	must(t, err)
	cmd := exec.Command(python, "testdata/records.py")
	cmd.Stderr = t.Output()
	s.questions, err = cmd.StdinPipe()
	must(t, err)
	answers, err := cmd.StdoutPipe()
	must(t, err)
	s.answers = json.NewDecoder(answers)
	must(t, cmd.Start())
	t.Cleanup(func() {
		s.questions.Close()
		must(t, cmd.Wait())
	})
}

// encode calls a function of records.py, which registers the schemas that it uses.
func (s *servers) encode(function string) (records []*kgo.Record, err error) {
	s.python.Lock()
	defer s.python.Unlock()
	fmt.Fprintln(s.questions, function, s.registry)
	err = s.answers.Decode(&records)
	return records, err
}
