//go:build services

package operator

import (
	"strings"
	"testing"
)

// Whoever uploads a file chooses its name.
func TestAFileNameCannotDriveTheTerminal(t *testing.T) {
	const name, shown = "a\x1b[31m\u009b\nb.log", `a\x1b[31m\u009b\nb.log/0`
	w := newWorld(t, from(logFile, table))
	w.append(name, "a\n"+large+"\nbad\nd\n")
	w.sh("twg status p.hcl", 0) // creates the table
	w.sql("alter table raw add constraint picky check (value not like 'bad%')")
	sh := func(line string, code int, says ...string) string {
		out := w.sh(line, code, says...)
		if strings.ContainsAny(out, "\x1b\u009b") {
			t.Errorf("%s prints controls: %q", line, out)
		}
		return out
	}
	for _, why := range []string{"max_record_bytes", "picky"} {
		halt := strings.ReplaceAll(sh(catchUp, 1, why), "PIPELINE_FILE", "p.hcl")
		sh(w.suggested(halt)+" --yes", 0, shown)
	}
	sh(catchUp, 0, "committed "+shown)
	w.want("a d")
	sh("twg status --json p.hcl", 0, `a\u001b[31m\u009b\nb.log`)
	sh("twg status --stream '"+shown+"' p.hcl", 0, shown)
	sh("twg raw prune --below 2 --dry-run p.hcl", 0, shown)
	sh("twg reset --stream '"+shown+"' --yes p.hcl", 0, shown+" begins anew")
}

func TestARefusedRecordIsShownByTheNameThatIsListed(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	typedLakes(w, "", "a")
	shown := map[string]string{"a\u00a0.log": `a\u00a0.log`, "a\n.log": `a\n.log`, `a\x2d.log`: `a\x2d.log`}
	for name := range shown {
		w.append(name, order(len(name), -1)+"\n")
	}
	w.sh(catchUp, 0)
	for name, shown := range shown {
		w.sh("twg refused list p.hcl", 0, shown+"/0@0")
		for _, typed := range []string{name, shown} {
			if out := w.sh("twg refused show p.hcl '"+typed+"/0@0'", 0, order(len(name), -1)); strings.Count(out, "amount\":") != 1 {
				t.Errorf("%q shows other records too:\n%s", typed, out)
			}
		}
	}
}
