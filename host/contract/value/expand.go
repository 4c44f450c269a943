package value

import (
	"regexp"
	"slices"
	"strings"
	"unsafe"
)

// Expand replaces the text or bytes at path by the JSON that they spell. Any other value stays,
// as does blank text, and everything after an error. Values that were taken from t are invalid afterwards.
func (t *Tree) Expand(path []string) error {
	v := t.Root().At(path)
	if v.Kind() != String && v.Kind() != Bytes || strings.TrimSpace(v.Text()) == "" {
		return nil
	}
	return t.replace(v, v.Text())
}

var stringOrNaN = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|NaN|-?Infinity`)

// ExpandLegacy also takes the bare NaN and infinities that MongoDB's Java driver writes, and spells them as Extended JSON.
func (t *Tree) ExpandLegacy(path []string) error {
	if t.Expand(path) == nil {
		return nil
	}
	v := t.Root().At(path)
	return t.replace(v, stringOrNaN.ReplaceAllStringFunc(v.Text(), func(s string) string {
		if s[0] == '"' {
			return s
		}
		return `{"$numberDouble":"` + s + `"}`
	}))
}

// replace puts JSON in the place of one of t's scalars.
func (t *Tree) replace(v Value, text string) error {
	at, end := cap(t.nodes)-cap(v), len(t.nodes)
	if err := t.JSON(unsafe.Slice(unsafe.StringData(text), len(text))); err != nil {
		return err
	}
	t.nodes[end].name = v.Name()
	t.widen(at, len(t.nodes)-end-1)
	t.nodes, t.last = slices.Delete(append(t.nodes, t.nodes[at+1:end]...), at, end), 0
	return nil
}

// widen accounts for more nodes after the one at an index. What contains them loses its spelling and its shape.
func (t *Tree) widen(at, more int) {
	for i := range at {
		if n := &t.nodes[i]; n.kind >= List && i+int(n.n) > at {
			n.n, n.text, n.aux = n.n+int64(more), "", 0
		}
	}
	for i := range t.assumed {
		for _, bound := range [...]*int{&t.assumed[i].from, &t.assumed[i].to} {
			if *bound > at {
				*bound += more
			}
		}
	}
}
