package registry

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

func TestWhichVersionOfAReferenceCounts(t *testing.T) {
	type refs = []*Reference
	ref := func(name string, version int, uses ...*Reference) *Reference {
		return &Reference{Name: name, Subject: name, key: name, Version: version, References: uses}
	}
	m1, m2 := ref("m", 1, ref("c", 1)), ref("m", 2)
	a, b := ref("a", 1, m1), ref("b", 1, m2)
	for _, c := range []struct {
		top    refs
		choice Choice
		want   string
	}{
		{refs{a, m2}, First, "c1 m1 a1"},
		{refs{m2, a}, First, "m2 a1"},
		{refs{a, m2}, Last, "m2 c1 a1"},
		{refs{m1, b, a}, Last, "c1 m1 b1 a1"},
		{refs{b, m1}, Own, "c1 m1 b1"},
		{refs{m1, b}, Own, "c1 m1 b1"},
		{refs{a, b}, Own, "m2 c1 a1 b1"},
	} {
		var got []string
		for _, r := range (&Schema{References: c.top}).Resolve(c.choice) {
			got = append(got, fmt.Sprint(r.Name, r.Version))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %v, want %s", c.choice, got, c.want)
		}
	}
}

func TestAnAvroReferenceGoesByWhatItDefines(t *testing.T) {
	key := func(name, text string) string {
		return keyOf(sr.SchemaReference{Name: name, Subject: name}, sr.Schema{Schema: text})
	}
	if key("s", `{"name":"n.S"}`) != key("s.avsc", `{"name":"S","namespace":"n"}`) {
		t.Error("one type under two names counts as two")
	}
	if key("s", `{"name":"A"}`) == key("s", `{"name":"B"}`) || key("a", `[]`) == key("b", `[]`) {
		t.Error("two types count as one")
	}
}
