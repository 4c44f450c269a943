package value

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

var shapeSeeds = append([]string{
	byteOrderMark + " {\n \"a\" : [ 1 , { \"b:\\\"\" : \"c\" } , [[]] ] ,\t\"d\":null }\r\n", `"text"`, ` -1.5 `, `{"a":1,"a":true}`,
}, seeds...)

// follows reports whether b has the shape, after comparing what it then yields with a scan.
func follows(t *testing.T, sh *shape, b []byte) bool {
	var followed, scanned Tree
	if !followed.follow(sh, b) {
		if len(followed.nodes) > 0 {
			t.Fatalf("%q: a miss has left nodes", b)
		}
		return false
	}
	for i := range followed.nodes {
		if n := &followed.nodes[i]; n.kind >= List {
			n.aux = 0
		}
	}
	if err := scanned.JSON(b); err != nil || !slices.Equal(followed.nodes, scanned.nodes) {
		t.Fatalf("%q: followed to %v, scanned to %v (%v)", b, followed.nodes, scanned.nodes, err)
	}
	return true
}

func TestFollowingAShapeAgreesWithScanning(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for _, seed := range shapeSeeds {
		sh, hits := shapeOf([]byte(seed), new(int32)), 0
		if !follows(t, sh, []byte(seed)) {
			t.Errorf("%q does not have its own shape", seed)
		}
		for range 5000 {
			if b := mutate(random, []byte(seed)); string(b) != seed && follows(t, sh, b) {
				hits++
			}
		}
		if hits == 0 {
			t.Errorf("no variant of %q has its shape", seed)
		}
	}
}

func FuzzShape(f *testing.F) {
	for _, s := range shapeSeeds {
		f.Add([]byte(s), []byte(s))
	}
	f.Fuzz(func(t *testing.T, first, second []byte) {
		if new(Tree).JSON(first) != nil {
			return
		}
		sh := shapeOf(first, new(int32))
		if follows(t, sh, second); !follows(t, sh, first) {
			t.Errorf("%q does not have its own shape", first)
		}
	})
}

func TestAShapeIsKeptWhileItPays(t *testing.T) {
	const records = 2000
	for name, c := range map[string]struct {
		field                   func(i int) int
		leastHits, mostLearning int
	}{
		"one shape":          {func(int) int { return 0 }, records - minPatience, 1},
		"a rare other one":   {func(i int) int { return i % 10 / 9 }, records * 8 / 10, 1},
		"a change of schema": {func(i int) int { return i / 1000 }, records * 9 / 10, 2},
		"no habit":           {func(i int) int { return i }, 0, 10},
	} {
		var tree Tree
		hits := 0
		for i := range records {
			tree.Reset()
			if err := tree.record(fmt.Appendf(nil, `{"field%d":%d}`, c.field(i), i)); err != nil {
				t.Fatal(err)
			}
			if tree.Root().Place() != (Place{}) {
				hits++
			}
		}
		if hits < c.leastHits || int(tree.habit.serial) > c.mostLearning {
			t.Errorf("%s: %d records followed %d shapes", name, hits, tree.habit.serial)
		}
	}
}
