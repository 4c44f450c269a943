//go:build services

package operator

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// refusing is a world whose table refuses values that begin with "bad".
func refusing(t *testing.T, s setup, values ...string) *world {
	w := newWorld(t, s)
	w.sh("twg status p.hcl", 0) // creates the table
	w.sql("alter table raw add constraint picky check (value not like 'bad%')")
	w.source.add(values...)
	return w
}

// correct is a command that changes a saved record's value. It matches the whole
// member, because "bad" may also be part of a hexadecimal incarnation.
func correct(old, value string) string {
	return fmt.Sprintf(`sed -i 's/"value": "%s"/"value": "%s"/' twg-skipped/*.json`, old, value)
}

func TestSkipRefusedRecordsAndSendThemAgain(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]setup{"topic, raw first": from(topic, table, lake), "file": from(logFile, table)} {
		t.Run(name, func(t *testing.T) {
			w := refusing(t, s, "a", "bad1", "c", "bad2")
			skip := w.suggested(w.sh(catchUp, 1, "picky"))
			first := w.suggested(w.sh("echo y | "+skip, 0, "Go on?"))
			w.sh(skip+" --yes", 1, "past it already", "an earlier twg skip")
			second := w.suggested(w.sh(w.suggested(w.sh(catchUp, 1))+" --yes", 0))
			w.source.add("e")
			w.sh(catchUp, 0)
			w.want("a c e")
			w.sh("twg status --json p.hcl", 0, "passed_over")

			w.sh(first+" --yes", 1, "still refuses", "picky")
			w.sh(correct("bad1", "b")+" && "+first+" --yes", 0, "is durable")
			w.sql("alter table raw drop constraint picky")
			w.sh(second+" --yes", 0, "is durable")
			w.sh(second+" --yes", 0, "nothing was sent")
			w.sh(catchUp, 0)
			w.want("a b bad2 c e")
			w.sh("twg status --json p.hcl > status && ! grep passed_over status", 0)
		})
	}
}

var large = strings.Repeat("x", 2<<20)

func TestSkipARecordThatIsTooLarge(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]setup{"parquet, raw first": from(topic, lake, table), "no store": from(topic, jsonLines)} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, s)
			w.source.add("a", large, "c")
			resend := w.suggested(w.sh(w.suggested(w.sh(catchUp, 1, "max_record_bytes"))+" --yes", 0))
			w.sh(catchUp, 0)
			w.want("a c")
			w.sh(resend+" --yes", 0)
			w.sh(catchUp, 0)
			w.want("a c xxxxx")
		})
	}
}

func TestSkipALongLineAndPruneBeyondIt(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.source.add("a", large, "c")
	w.append("other.log", "d\n")
	skip := w.suggested(strings.ReplaceAll(w.sh(catchUp, 1, "max_record_bytes"), "PIPELINE_FILE", "p.hcl"))
	resend := w.suggested(w.sh(skip+" --yes", 0))
	w.sh(catchUp, 0)
	w.want("a c d")
	w.sh("twg raw prune --below 9999999 p.hcl", 0)
	w.sh(resend+" --yes", 1, "pruned")
	w.sh("rm -r lake && "+resend+" --yes", 3, "does not exist")
	w.sh("mkdir lake && "+resend+" --yes", 1, "has not skipped")
}

func TestSkipALongLineInARotatedLog(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.append("app.log", "a\n")
	w.sh(catchUp, 0)
	w.append("app.log", large+"\nc\n")
	w.sh("mv app.log app.log.1", 0)
	w.append("app.log", "d\n")
	w.sh(w.suggested(strings.ReplaceAll(w.sh(catchUp, 1, "max_record_bytes"), "PIPELINE_FILE", "p.hcl"))+" --yes", 0)
	w.sh(catchUp, 0)
	w.want("a c d")
}

func TestSkipDeliversWhatComesBeforeTheRecord(t *testing.T) {
	w := refusing(t, from(topic, table), "a", "b", "c", "bad", "e")
	w.sh("twg skip --stream orders/0 --position 1 --yes p.hcl", 0)
	w.want("a")
	w.sh("twg skip --stream orders/0 --position 4 --yes p.hcl", 1, "halts at position 3")
	w.sql("alter table raw drop constraint picky")
	w.sh(catchUp, 0)
	w.want("a bad c e")
}

func TestASkipThatFailsPassesNothing(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]setup{"a store": from(topic, lake), "no store": from(topic, jsonLines)} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, s)
			w.source.add("a", "b", "c")
			const skip = "twg skip p.hcl --stream orders/0 --position "
			w.sh("echo n | "+skip+"1", 1, "nothing was changed")
			w.sh(skip+"1 --yes --dir p.hcl/saved", 1, "save the record")
			w.sh(skip+"9 --yes", 1, "no record at that position")
			w.want("a b c")
		})
	}
}

func TestSkipNeedsExactlyOneRecord(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	w.append("one.log", "first\nsecond\n")
	w.append("two.log", "other\n")
	w.sh("twg skip --yes p.hcl --stream one.log/0 --position 3", 1, "no record begins at position 3")
	w.sh("twg skip --yes p.hcl --stream on.log/0 --position 0 --connect-timeout 1s", 1, "has not offered this stream")
	w.sh(`sed -i 's/^cluster/topic = "t"\n&/' p.hcl && twg skip --yes p.hcl --stream t/0 --position 0`, 1, "choose one with --incarnation")
	if len(w.saved()) > 0 {
		t.Errorf("saved %v", w.saved())
	}
}

// A trigger holds up the transaction that passes the position.
func TestSkipKilledBetweenSavingAndPassing(t *testing.T) {
	w := refusing(t, from(logFile, table), "a", "bad", "c")
	w.sql(`create function hold() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock(13); return new; end';
		create trigger hold before insert on coverage for each row when (new.reason = 'seek') execute function hold();
		select pg_advisory_lock(13)`)
	h := w.start("skip", "--stream", "it's $a.log/0", "--position", "2", "--yes", "p.hcl")
	h.Eventually("the attempt to pass the position", func() (held bool) {
		w.must(w.sinks[0].conn.QueryRow(t.Context(), "select count(*) > 0 from pg_locks where objid = 13 and not granted").Scan(&held))
		return held
	})
	h.KillAll()
	w.sh("cat twg-skipped/*.json", 0, `"value": "bad"`)
	w.sql("select pg_advisory_unlock(13)")
	w.sh(w.suggested(w.sh(catchUp, 1))+" --yes", 0)
	w.sh(catchUp, 0)
	w.want("a c")
	if len(w.saved()) != 1 {
		t.Errorf("saved %v", w.saved())
	}
}

func TestAnInterruptedSkipSaysWhatToDo(t *testing.T) {
	w := newWorld(t, from(logFile, table))
	w.append("app.log", "a\nb\n")
	w.sh("twg skip --stream app.log/0 --position 0 --yes p.hcl", 0)
	w.sql(`create function hold() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock(14); return new; end';
		create trigger hold before insert or update on coverage for each row execute function hold();
		select pg_advisory_lock(14)`)
	for want, args := range map[string][]string{
		"run the same command again": {"skip", "--stream=app.log/0", "--position=2", "--yes", "p.hcl"},
		"may have been written":      {"skip", "--resend=" + w.saved()[0], "--yes", "p.hcl"},
	} {
		w.sql("select pg_terminate_backend(pid, 60000) from pg_locks where objid = 14 and not granted")
		h := w.start(args...)
		h.Eventually("its write", func() (held bool) {
			w.must(w.sinks[0].conn.QueryRow(t.Context(), "select count(*) > 0 from pg_locks where objid = 14 and not granted").Scan(&held))
			return held
		})
		if w.must(h.Cmd.Process.Signal(os.Interrupt)); h.End() != 1 || !strings.Contains(h.Said(), want) {
			t.Errorf("%s does not fail with %q:\n%s", args, want, h.Said())
		}
	}
}

func TestCutRightAfterASkipIsNoticed(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]setup{"postgres": from(logFile, table), "parquet": from(logFile, lake)} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, s)
			w.append("app.log", "a\nb\nunread\n")
			w.sh("twg skip --stream app.log/0 --position 2 --yes p.hcl", 0)
			w.sh(": > app.log", 0)
			w.append("app.log", "a\nc\nd\n")
			w.sh(catchUp, 0)
			w.want("a a c d")
		})
	}
}
