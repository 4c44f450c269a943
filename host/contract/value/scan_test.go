package value

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-json-experiment/json/jsontext"
)

func tokensOf(dst []string, v Value) []string {
	switch v.Kind() {
	case String:
		return append(dst, `"`+v.Text())
	case List, Object:
		text := string(v.AppendJSON(nil))
		dst = append(dst, text[:1])
		for m := range v.Members() {
			if v.Kind() == Object {
				dst = append(dst, `"`+m.Name())
			}
			dst = tokensOf(dst, m)
		}
		return append(dst, text[len(text)-1:])
	}
	return append(dst, string(v.AppendJSON(nil)))
}

// referenceTokens is nil for what is not JSON.
func referenceTokens(b []byte) (tokens []string) {
	b, duplicates := bytes.TrimPrefix(b, []byte(byteOrderMark)), jsontext.AllowDuplicateNames(true)
	if !jsontext.Value(b).IsValid(duplicates) {
		return nil
	}
	d := jsontext.NewDecoder(bytes.NewReader(b), duplicates)
	for token, err := d.ReadToken(); err == nil; token, err = d.ReadToken() {
		if tokens = append(tokens, token.String()); token.Kind() == '"' {
			tokens[len(tokens)-1] = `"` + token.String()
		}
	}
	return tokens
}

// tree is shared, so that it guesses names and shapes from other inputs.
var tree Tree

func agree(t *testing.T, b []byte) (accepted bool) {
	tree.Reset()
	var got []string
	err := JSONDecoder{}.Value(&tree, b)
	if err == nil {
		got = tokensOf(nil, tree.Root())
	}
	if want := referenceTokens(b); !slices.Equal(got, want) && !errors.Is(err, ErrTooDeep) {
		t.Fatalf("%q: got %q (%v), jsontext has %q", b, got, err, want)
	}
	return err == nil
}

var seeds = []string{
	`{"a":1,"eight":2,"sixteen bytes":{"\u0061":3, "é":4},"one more than it":5}`,
	`["` + strings.Repeat("long and plain ", 7) + `","` + strings.Repeat("x", 41) + `"]`,
	`{"id":-12.50e+3, "a long name with\ttabs":[true,false,null,{}],"":[ ]}`,
	`["plain text of some length!#","é😀 and more after it \ud83d\ude00\u0000\\\"",0,-0.1]`,
}

func FuzzJSON(f *testing.F) {
	for _, s := range seeds {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) { agree(t, b) })
}

func TestMutatedJSONAgreesWithJSONText(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 30_000 {
		b := []byte(seeds[random.IntN(len(seeds))])
		for range 1 + random.IntN(3) {
			b = mutate(random, b)
		}
		agree(t, b)
	}
}

func mutate(random *rand.Rand, b []byte) []byte {
	const syntax = "\"\\{}[],:-+.0e19u \n"
	switch i := random.IntN(len(b) + 1); random.IntN(8) {
	case 0:
		return b[:i]
	case 1, 2:
		return slices.Insert(b, i, byte(random.Uint32()))
	case 3, 4:
		return slices.Delete(b, i, min(len(b), i+1+random.IntN(6)))
	default:
		return slices.Insert(b, i, syntax[random.IntN(len(syntax))])
	}
}

// Of the cases that the suite leaves open, numbers and structures are JSON here,
// and text that is not Unicode is not.
func TestJSONTestSuite(t *testing.T) {
	files, _ := filepath.Glob("../../../../shared/data/json-test-suite/*.json")
	if len(files) < 300 {
		t.Fatalf("%d files in ../shared/data/json-test-suite: put JSONTestSuite's test_parsing there", len(files))
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		name := filepath.Base(file)
		want := name[0] == 'y' || strings.HasPrefix(name, "i_number") || strings.HasPrefix(name, "i_structure")
		if err != nil || agree(t, b) != want {
			t.Errorf("%s: accepted should be %t (%v)", name, want, err)
		}
	}
}
