//go:build services

package install

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/twg-io/twg/test/rig"
)

const idlePipeline = `pipeline "idle" {
  source "file-source" {
    config {
      cluster = "here"
      path    = env("DATA")
    }
  }
  sink "parquet" "lake" {
    config { dir = "./lake" }
  }
}
admin { listen = "127.0.0.1:0" }
`

// crashIsRestarted has the host end as a panic would end it, in the unit's environment.
func crashIsRestarted(t *testing.T, tree string) {
	unit := read(t, tree, "twg.service")
	u := newUser(t, settings(unit, "Environment")...)
	cmd := u.command(t, "prlimit", "--core=0", filepath.Join(tree, "bin/twg"), "run", "-")
	cmd.Stdin = strings.NewReader(idlePipeline)
	h := rig.Start(t, cmd)
	h.Eventually("its start", func() bool { return strings.Contains(h.Said(), "answering for health") })
	if err := cmd.Process.Signal(syscall.SIGQUIT); err != nil {
		t.Fatal(err)
	}
	if code := fmt.Sprint(h.End()); slices.Contains(settings(unit, "RestartPreventExitStatus"), code) {
		t.Errorf("it exits with %s, after which systemd does not start it again", code)
	}
}

func settings(unit, name string) (values []string) {
	for _, m := range regexp.MustCompile(`(?m)^`+name+`=(.*)$`).FindAllStringSubmatch(unit, -1) {
		values = append(values, strings.Fields(m[1])...)
	}
	return values
}
