//go:build services

package operator

import (
	"fmt"
	"testing"
)

const allLogs = `pipeline "p" {
  source "file-source" {
    config {
      cluster = "c"
      path    = "."
      pattern = "*.log"
    }
  }
  sink "parquet" "lake" {
    config { dir = "lake" }
  }
}
`

func TestALogWithManyRotationsIsSampled(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.append("all.hcl", allLogs)
	for i := 20; i > 0; i-- {
		w.append(fmt.Sprint("a.log.", i), order(i, 1)+"\n")
	}
	w.append("a.log", `{"live":true}`+"\n")
	w.append("b.log", `{"next":true}`+"\n")
	w.sh("twg contract infer all.hcl", 0, `column "live"`, `column "next"`)
}

// A running host is given 4,096 files at a time.
func TestCommandsThatCommitNothingReachAllFiles(t *testing.T) {
	const files = 4100
	w := newWorld(t, from(logFile, lake))
	w.append("all.hcl", allLogs)
	for i := range files {
		w.append(fmt.Sprintf("%04d.log", i), order(i, 1)+"\n")
	}
	w.sh("twg contract infer all.hcl", 0, fmt.Sprint("a sample of ", files))
	w.sh("twg dedup measure --by value all.hcl", 0, "4099.log", "(4,100)")
	w.sh("mkdir lake && twg reset --stream '409*' --yes all.hcl", 0, "reset 10 streams")
}
