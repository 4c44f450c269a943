package deptest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// citation matches `Type.method` or `function`, followed by a link to its file.
var citation = regexp.MustCompile("`(?:(\\w+)\\.)?(\\w+)`" + `\s+\(\[(\S+)\]\((\S+\.go)\)\)`)

func TestWalkthroughNamesExistingFunctions(t *testing.T) {
	const dir = "../../docs/internals"
	page, err := os.ReadFile(filepath.Join(dir, "walkthrough.md"))
	if err != nil {
		t.Fatal(err)
	}
	cited := citation.FindAllStringSubmatch(string(page), -1)
	if links := strings.Count(string(page), ".go)"); links == 0 || links != len(cited) {
		t.Errorf("the page links to %d Go files, but %d links follow a function's name", links, len(cited))
	}
	for _, m := range cited {
		receiver, name, label, file := m[1], m[2], m[3], m[4]
		source, err := os.ReadFile(filepath.Join(dir, file))
		switch {
		case err != nil:
			t.Error(err)
		case !strings.HasSuffix(file, "/"+label):
			t.Errorf("the link labelled %s leads to %s", label, file)
		case !declaresFunc(source, receiver, name):
			t.Errorf("%s does not declare %s; update walkthrough.md", file, strings.TrimPrefix(receiver+"."+name, "."))
		}
	}
}

func declaresFunc(source []byte, receiver, name string) bool {
	if receiver != "" {
		receiver = `\((\w+ )?\*?` + receiver + `\) `
	}
	return regexp.MustCompile(`(?m)^func ` + receiver + name + `[(\[]`).Match(source)
}
