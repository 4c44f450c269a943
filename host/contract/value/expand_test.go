package value

import "testing"

func TestAssumptionsMoveWithAnExpansion(t *testing.T) {
	var tree Tree
	list := tree.BeginList()
	tree.Bytes([]byte("[1,2]"))
	tree.Assume(Lacking)
	tree.Int(3)
	tree.Int(4)
	tree.Assume(Displaced)
	tree.End(list)
	if err := tree.Expand([]string{"0"}); err != nil || string(tree.Root().AppendJSON(nil)) != "[[1,2],3,4]" {
		t.Fatalf("%s, %v", tree.Root().AppendJSON(nil), err)
	}
	for want, path := range [][]string{Written: {"1"}, Lacking: {"0", "1"}, Displaced: {"2"}} {
		if got := tree.Assumption(tree.Root().At(path)); got != Assumption(want) {
			t.Errorf("%v: %v, want %v", path, got, want)
		}
	}
}
