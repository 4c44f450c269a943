package sink

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/sdk"
)

func changes(op string) bool { return op != "open" && op != "linked" }

// everyStep runs a scene in a copy of the world once for each step of its actor.
func everyStep(t *testing.T, base world, name string, counts func(string) bool, meanwhile, act func(*actor) error, check func(*actor, error) error) {
	t.Run(name, func(t *testing.T) {
		for k := 0; ; k++ {
			a := base.clone(t).start()
			got(a.Streams(t.Context()))
			var others error
			reached := a.at(k, counts, func() { others = meanwhile(a) })
			acted := act(a)
			a.step = nil
			if !*reached {
				if acted != nil || k < 2 {
					t.Fatalf("undisturbed, in %d steps: %v", k, acted)
				}
				return
			}
			if err := cmp.Or(others, check(a, acted)); err != nil {
				t.Fatalf("at step %d (%v): %v", k, acted, err)
			}
		}
	})
}

// deaths are a kill, and a power cut that keeps the removals but not the links.
var deaths = map[string]func(*actor) error{
	"kill": func(a *actor) error { a.process.Kill(); return nil },
	"power cut": func(a *actor) error {
		a.mem.PowerCut(func(what string) bool { return strings.HasPrefix(what, "removal") })
		return nil
	},
}

// smallAndLarge has positions [0, 24). Raw, a large file lies between small ones.
func smallAndLarge(w world) {
	if w.typed {
		w.start().fill(0, 12, 24)
	} else {
		w.start().fill(0, 3, 6, 18, 21, 24)
	}
}

func TestMergeDiesAtEveryStep(t *testing.T) {
	bothKinds(t, func(t *testing.T, w world) {
		smallAndLarge(w)
		before := w.visible()
		for name, die := range deaths {
			everyStep(t, w, name, changes, die, (*actor).merge, func(a *actor, _ error) error {
				return cmp.Or(samePositions("rows before healing", slices.Compact(a.visible()), before), a.holds(0, 24))
			})
		}
	})
}

func TestTypedCommitsDieAtEveryStep(t *testing.T) {
	w := world{t, disk.NewMem(), true}
	w.start().fill(0, 7)
	write, retry := func(a *actor) error { return a.write(7, 12) }, func(a *actor) error { return a.retry(0, 6) }
	for name, die := range deaths {
		everyStep(t, w, "write, "+name, changes, die, write, func(a *actor, _ error) error {
			err := cmp.Or(write(a.start()), a.holds(0, 12))
			if left := strings.Join(a.names("_log"), " "); strings.Contains(left, ".staged") {
				return errors.New("left in the log: " + left)
			}
			return err
		})
		everyStep(t, w, "retry, "+name, changes, die, retry, func(a *actor, _ error) error {
			return cmp.Or(a.holds(0, 7), retry(a.start()), samePositions("rows", a.visible(), []int64{0, 1, 2, 4, 5, 6}))
		})
	}
}

func TestOthersActAtEveryStep(t *testing.T) {
	bothKinds(t, func(t *testing.T, w world) {
		smallAndLarge(w)
		write := func(a *actor) error { return a.write(24, 36) } // large, so that a merge ends just below it
		mergeMore := func(a *actor) error { o := a.start(); return cmp.Or(o.write(36, 37), o.write(37, 38), o.merge()) }
		mergeOnly := func(a *actor) error { return a.start().merge() }
		links := func(op string) bool { return strings.HasPrefix(op, "link") }
		resend := func(end int64) func(*actor, error) error {
			return func(a *actor, err error) error {
				if errors.Is(err, dirlog.ErrMoved) {
					err = write(a)
				}
				return cmp.Or(err, a.holds(0, end))
			}
		}
		everyStep(t, w, "a merge frees a writer's number", links, mergeMore, write, resend(38))
		everyStep(t, w, "a merge takes a writer's predecessor", links, mergeOnly, write, resend(36))
		everyStep(t, w, "a writer beside a merge", links, func(a *actor) error { return write(a.start()) }, (*actor).merge,
			func(a *actor, err error) error { return cmp.Or(err, a.holds(0, 36)) })
		everyStep(t, w, "a merge beside a reader", func(string) bool { return true }, mergeOnly, readWhole, func(_ *actor, err error) error { return err })
		if w.typed {
			everyStep(t, w, "two retries", links, func(a *actor) error { return a.start().retry(3, 6) }, func(a *actor) error { return a.retry(0, 6, 15) },
				func(a *actor, err error) error {
					return cmp.Or(err, a.holds(0, 24), samePositions("refused", got(a.refused(sdk.RefusedQuery{})), []int64{9, 12, 18, 21}))
				})
		}
	})
}

func readWhole(a *actor) error {
	if a.typed {
		have, err := a.refused(sdk.RefusedQuery{})
		return cmp.Or(err, samePositions("refused", have, []int64{0, 3, 6, 9, 12, 15, 18, 21}))
	}
	have, err := a.replayed()
	return cmp.Or(err, samePositions("replayed", have, count(0, 24)))
}

// The model is the set of positions that were answered as durable. Two processes write, retry
// and merge in turn, and die at random steps.
func TestMergeModel(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		w := world{t, disk.NewMem(), rapid.Bool().Draw(r, "typed")}
		actors, durable, next := []*actor{w.start(), w.start()}, []int64(nil), int64(0)
		for range 6 {
			who := rapid.IntRange(0, 1).Draw(r, "who")
			a := actors[who]
			var err error
			died := a.at(30-rapid.IntRange(0, 30).Draw(r, "early"), changes, a.process.Kill)
			switch op := rapid.SampledFrom([]string{"write", "merge", "write", "retry"}).Draw(r, "op"); {
			case op == "merge":
				err = a.merge()
			case op == "retry" && w.typed:
				err = a.retry(3 * rapid.Int64Range(0, next/3).Draw(r, "third"))
			default:
				from := next
				next += rapid.Int64Range(1, 11).Draw(r, "rows")
				if err = a.write(from, next); err == nil {
					durable = append(durable, count(from, next)...)
				}
			}
			switch {
			case *died && rapid.Bool().Draw(r, "power cut"):
				w.mem.PowerCut(func(string) bool { return rapid.Bool().Draw(r, "kept") })
				actors = []*actor{w.start(), w.start()}
			case *died:
				actors[who] = w.start()
			case err != nil:
				r.Fatal(err)
			}
		}
		if held, err := w.settled(); err != nil || slices.ContainsFunc(durable, func(p int64) bool { return !slices.Contains(held, p) }) {
			r.Fatalf("held %v, answered %v: %v", held, durable, err)
		}
	})
}
