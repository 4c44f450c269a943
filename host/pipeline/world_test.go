package pipeline

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

var (
	steps = flag.Int("steps", 10_000, "steps of the simulated world, at least")
	seed  = flag.Uint64("seed", 0, "the first schedule's seed; 0: WORLD_SEED, or a new one")
	story = flag.String("story", "", "a file for all that happened in the last schedule")
	kind  = flag.String("profile", "", "a kind of world (see kinds); empty: each in its turn")
	bug   = flag.String("bug", "", "a flaw that the simulated world is to have; it must then fail")
)

func firstSeed() uint64 {
	given, _ := strconv.ParseUint(os.Getenv("WORLD_SEED"), 10, 64)
	return cmp.Or(*seed, given, uint64(time.Now().UnixNano()))
}

// All invariants in a world with everything in it (sim_test.go): schedules of
// one seed after the other, until there were that many steps.
func TestWorld(t *testing.T) {
	first := firstSeed()
	began, did, sum, digest, at := time.Now(), map[string]int{}, 0, uint64(0), first
	for turns := at + uint64(min(len(kinds), 1+*steps/1000)); sum < *steps && !testing.Short() || at < turns; at++ {
		x := simPlan{seed: at, kind: *kind, bug: *bug}
		if x.kind == "" {
			x.kind = kinds[at%uint64(len(kinds))]
		}
		if testing.Short() {
			x.most = 400
		}
		ok := t.Run(fmt.Sprintf("seed=%d", at), func(t *testing.T) {
			o := simulate(t, x)
			t.Logf("%d steps, digest %016x", o.steps, o.digest)
			sum, digest = sum+o.steps, digest*31+o.digest
			for what, n := range o.did {
				did[what] += n
			}
			if len(o.broken) > 0 {
				t.Fatalf("after %d steps: %s\nthe world: %s\n%s", o.steps, strings.Join(o.broken, "\n"), o.world, o.story)
			}
		})
		if !ok {
			t.Fatalf("after %d steps; again: go test ./host/pipeline -run World$ -profile %s -seed %d -steps 1 -short=%t", sum, x.kind, at, testing.Short())
		}
	}
	t.Logf("%d steps, seeds %d to %d, in %v, digest %016x", sum, first, at-1, time.Since(began).Round(time.Second), digest)
	for _, what := range slices.Sorted(maps.Keys(did)) {
		t.Logf("%9d %s", did[what], what)
	}
	for _, what := range essentials {
		if did[what] == 0 && *steps >= 1_000_000 && *kind == "" {
			t.Errorf("no schedule had: %s", what)
		}
	}
}

// essentials happen in every long run; a world that has lost one shows less than it claims.
var essentials = []string{"revoked", "lost", "gap", "source failed", "fenced", "a stranger acquired", "put out of its group", "stopped", "kill -9",
	"sink died before the write", "sink died before its receipt", "transaction rolled back", "part of a span", "raw's power cut", "sink killed",
	"cut noticed", "set aside", "pruned", "secondary down", "secondary refused for now", "secondary died before the flush", "group replayed",
	"a start's answer was lost", "a drop failed"}

// The world notices a flaw, soon. Its own flaws are here; test/mutants.sh builds
// the product with others.
func TestWorldHasTeeth(t *testing.T) {
	for _, x := range []struct {
		bug, says string
		seed      uint64 // with which it does not take long
	}{
		{"early-receipt", "INV1|which raw does not hold", 1},
		{"no-sync-raw", "raw has all below|which raw does not hold", 1}, // at the cut, or when a host acts on what it lost
		{"no-sync-secondary", "INV8: after a power cut", 3000},
		{"no-epoch", "INV6: h[0-9]+ writes", 3000},
		{"no-fence", "INV6: h[0-9]+ completes", 2013},
		{"lease-unchecked", "INV6: h[0-9]+ takes a window", 1},
		{"set-aside-lost", "INV4: (a secondary does not get what it misses|something is stranded)|a window is complete at", 3000},
		{"floor-after-delete", "without the row", 3002},
		{"replay-skips", "INV8: lane|without the row", 3000},
		{"unchecked", "lacks [0-9]+ of .* and nobody says so", 3000},
	} {
		t.Run(x.bug, func(t *testing.T) {
			sum := 0
			for at := x.seed; sum < 400_000; at++ {
				o := simulate(t, simPlan{seed: at, kind: rawFirst, bug: x.bug})
				sum += o.steps
				if len(o.broken) == 0 {
					continue
				}
				if said := strings.Join(o.broken, "\n"); !regexp.MustCompile(x.says).MatchString(said) {
					t.Errorf("it said %s", said)
				}
				t.Logf("noticed after %d steps (seed %d): %s", sum, at, o.broken[0])
				return
			}
			t.Errorf("not noticed in %d steps", sum)
		})
	}
}

// One seed is one schedule, as far as it can be: the world's part is, and the
// host's too, unless its goroutines do something at the same moment.
func TestWorldRepeats(t *testing.T) {
	same, at := 0, uint64(100)
	for ; same < 2 && at < 115; at++ {
		x := simPlan{seed: at, kind: rawFirst, most: 200}
		a, b := simulate(t, x), simulate(t, x)
		if a.world != b.world {
			t.Errorf("seed %d is another world the second time: %s, %s", at, a.world, b.world)
		}
		if a.digest == b.digest {
			same++
		}
	}
	t.Logf("%d of %d seeds repeat to the last step", same, at-100)
	if same == 0 {
		t.Error("no seed repeats")
	}
}
