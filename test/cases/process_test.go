package cases

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

func start(t *testing.T, args ...string) *rig.Host {
	t.Helper()
	return rig.Run(t, bin, args...)
}

// catchUp runs to the end of the topic, and returns the exit code and what was
// said.
func catchUp(t *testing.T, file string) (int, string) {
	t.Helper()
	p := start(t, "--until-caught-up", file)
	return p.End(), p.Said()
}

// mustCatchUp wants that without a word about a failure.
func mustCatchUp(t *testing.T, file string) string {
	t.Helper()
	code, said := catchUp(t, file)
	if code != 0 {
		t.Fatalf("exit code %d\n%s", code, said)
	}
	return said
}

// mustSummarize also returns the summary, which goes to standard output.
func mustSummarize(t *testing.T, file string) (said, summary string) {
	t.Helper()
	var out strings.Builder
	cmd := exec.Command(filepath.Join(bin, "twg"), "--plugin-dir", bin, "run", "--until-caught-up", file)
	cmd.Stdout = &out
	p := rig.Start(t, cmd)
	p.Wait()
	return p.Said(), out.String()
}
