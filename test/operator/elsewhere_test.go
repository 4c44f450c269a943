//go:build services

package operator

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// withRelativeLake has the folder "other", from where ../p.hcl leads to no lake.
func withRelativeLake(t *testing.T, s setup) *world {
	w := newWorld(t, s)
	w.sh(`mkdir other && sed -i 's|dir = .*|dir = "lake"|' p.hcl`, 0)
	return w
}

func TestCommandsFromElsewhereBelieveNoNewGate(t *testing.T) {
	w := withRelativeLake(t, from(topic, lake))
	w.source.add("a", "b")
	w.sh(catchUp, 0)
	for _, command := range []string{"raw prune --below 1", "raw prune --dry-run --below 1", "reset --stream orders --delete --yes"} {
		w.sh("cd other && twg "+command+" ../p.hcl", 3, filepath.Join("other", "lake")+" does not exist")
		w.sh("test ! -e other/lake", 0)
	}
	w.want("a b")
}

func TestAPruneFromElsewhereTakesNothingFromASecondary(t *testing.T) {
	w := withRelativeLake(t, from(topic, table, lake))
	w.source.add("a", "b")
	w.sh(catchUp, 0)
	w.sh("cd other && twg raw prune --below 1 ../p.hcl", 0, "Deleted 0 rows", "does not exist")
	w.sh("cd other && twg reset --stream orders --delete --yes ../p.hcl", 1, "still lacks", "does not exist")
	w.want("a b")
	w.sh("cd other && twg raw prune --below 1 --even-if-missing ../p.hcl && test ! -e lake", 0, "Deleted 1 row")
	w.sh("twg status p.hcl", 0, "Nothing is missing")
}

func TestSomeCommandsMayComeBeforeTheFirstRun(t *testing.T) {
	t.Parallel()
	for command, s := range map[string]setup{
		"status": from(topic, lake),
		"reset --stream orders --start latest --yes": from(topic, lake),
		"recover --sink s1":                          from(topic, table, lake),
	} {
		t.Run(command, func(t *testing.T) {
			withRelativeLake(t, s).sh("twg "+command+" p.hcl", 0, "is created empty")
		})
	}
}

func TestLakeCommandsLeaveTheBookkeepingAlone(t *testing.T) {
	w := newWorld(t, from(topic, lake, table))
	w.source.add("a")
	w.sh(catchUp, 0)
	w.sh("twg lake merge lake/_twg", 2, "name the directory above it")
	w.sh("cd lake/_twg && twg lake repair .", 2, "name the directory above it")
	w.sh("mv lake _twg && twg lake merge _twg", 0)
}

func TestADirIsFoundFromALinkedWorkingDirectory(t *testing.T) {
	w := newWorld(t, from(topic, lake))
	w.source.add("a")
	w.sh(`mkdir -p releases/1 && ln -s releases/1 current && sed -i 's|dir = .*|dir = "../lake"|' p.hcl && cp p.hcl current`, 0)
	w.sh("cd current && "+catchUp+" && twg raw prune --below 1 p.hcl", 0, "Deleted 1 row")
}

// typedLakes writes p.hcl with a pipeline for each dir, which reads the file of that name.
func typedLakes(w *world, attributes string, dirs ...string) {
	text := fmt.Sprintf(ordersContract, 0)
	for _, dir := range dirs {
		text += fmt.Sprintf(typedLake, dir, w.dir, attributes)
	}
	w.must(os.WriteFile(filepath.Join(w.dir, "p.hcl"), []byte(text), 0o600))
}

const typedLake = `pipeline %[1]q {
  contract = "orders"
  source "file-source" {
    config {
      cluster = "c"
      path    = %[2]q
      pattern = "%[1]s*.log"
    }
  }
  sink "parquet" "db" {
    config {
      dir  = %[1]q
      mode = "append"
    }
  }
  %[3]s
}
`

func TestALakeThatHasNotRunHidesNoRefusedRecord(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	typedLakes(w, "", "old")
	w.append("old.log", order(1, -1)+"\n")
	w.sh("twg refused list p.hcl", 3, "old does not exist")
	w.sh(catchUp, 0)
	typedLakes(w, "", "old", "new")
	w.sh("twg refused list p.hcl && test ! -e new", 0, "old.log/0@0", `left out: pipeline "new"`, "new does not exist")
}

func TestASinkThatIsLeftOutShowsNoSecret(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	typedLakes(w, "", "a")
	w.append("a.log", order(1, -1)+"\n")
	w.sh(catchUp, 0)
	w.append("p.hcl", deltaPipeline)
	w.sh("SECRET=hunter2 twg refused list p.hcl 2>said && cat said && ! grep hunter2 said", 0, `left out: pipeline "delta"`, "query table main.")
}

const deltaPipeline = `pipeline "delta" {
  contract = "orders"
  source "file-source" {
    config {
      cluster = "c"
      path    = "delta.log"
    }
  }
  sink "zerobus" "db" {
    config {
      endpoint      = "http://127.0.0.1:1"
      workspace_url = "http://127.0.0.1:1"
      client_id     = "twg"
      client_secret = "unused"
      table         = "main.shop.orders"
      refused_table = "main.${env("SECRET")}.refused"
    }
  }
}
`

func TestATrailThatHasHeldNothingHoldsUpNoRetry(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	typedLakes(w, "on_reject = \"hold\"\nsink \"parquet\" \"trail\" {\nrole = \"audit\"\nconfig {\ndir = \"trail\"\nmode = \"append\"\n}\n}", "a")
	w.append("a.log", order(1, 1)+"\n")
	w.sh(catchUp+" && test ! -e trail && twg refused retry p.hcl && rm -r trail && twg audit p.hcl", 0)
}

func TestResetOfATypedLakeNamesWhatItLeavesOut(t *testing.T) {
	w := newWorld(t, from(logFile, lake))
	typedLakes(w, "", "a")
	w.append("a1.log", order(1, 1)+"\n")
	w.append("a2.log", order(2, 2)+"\n")
	w.sh(catchUp+" && rm a1.log && "+resetAll+" --yes", 0, "NOT reset: 1 stream", "such as a1.log/0")
}
