//go:build services

package operator

import (
	"strings"
	"testing"
)

func TestInferBelievesASourceThatReadsCSV(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.append("csv.hcl", strings.Replace(allLogs, "config {", "config {\nformat = \"csv\"\nheader = false\ndelimiter = \":\"", 1))
	w.append("a.log", "ann:a,1,b\nbob:c,2,d\n")
	w.sh("twg contract infer csv.hcl", 0, `delimiter = ":"`, `column "column_2"`)
}
