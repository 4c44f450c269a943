package value

import (
	"slices"
	"testing"
)

func TestPointersAndPaths(t *testing.T) {
	for pointer, path := range map[string][]string{
		"":           nil,
		"/":          {""},
		"/a//0":      {"a", "", "0"},
		"/a~1b/m~0n": {"a/b", "m~n"},
		"/~01":       {"~1"},
	} {
		if got := Path(pointer); !slices.Equal(got, path) {
			t.Errorf("Path(%q) = %q, want %q", pointer, got, path)
		}
		if got := Pointer(path...); got != pointer {
			t.Errorf("Pointer(%q) = %q, want %q", path, got, pointer)
		}
	}
}
