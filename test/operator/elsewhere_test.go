//go:build services

package operator

import (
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
