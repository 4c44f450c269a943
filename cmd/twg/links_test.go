package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	mdLink      = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	mdHeading   = regexp.MustCompile(`(?m)^#+ (.*)`)
	mdCodeBlock = regexp.MustCompile("(?ms)^```.*?^```")
	mdCode      = regexp.MustCompile("`(.*?)`")
	mdFirstCell = regexp.MustCompile("(?m)^\\| (`.*?) \\|")
	notInAnchor = regexp.MustCompile(`[^\w -]`)
	commentLine = regexp.MustCompile(`(?m)^\t*//.*`)
)

// The files, headings and messages that the docs refer to exist.
func TestLinks(t *testing.T) {
	for _, page := range filesEndingIn(t, ".md", "README.md", "docs") {
		for _, m := range mdLink.FindAllStringSubmatch(proseOf(t, page), -1) {
			if !strings.Contains(m[1], "://") {
				checkLink(t, page, m[1])
			}
		}
	}
	checkQuotedMessages(t, "../../docs/troubleshooting.md")
}

func checkLink(t *testing.T, page, link string) {
	file, anchor, _ := strings.Cut(link, "#")
	target := page
	if file != "" {
		target = filepath.Join(filepath.Dir(page), file)
	}
	if _, err := os.Stat(target); err != nil {
		t.Errorf("%s links to %s, which does not exist", page, file)
	} else if anchor != "" && !slices.Contains(anchorsOf(t, target), anchor) {
		t.Errorf("%s links to %s, but there is no such heading", page, link)
	}
}

func anchorsOf(t *testing.T, page string) (anchors []string) {
	for _, m := range mdHeading.FindAllStringSubmatch(proseOf(t, page), -1) {
		words := notInAnchor.ReplaceAllString(strings.ToLower(m[1]), "")
		anchors = append(anchors, strings.ReplaceAll(words, " ", "-"))
	}
	return anchors
}

// checkQuotedMessages searches the code for what the page's tables quote in their
// first column.
func checkQuotedMessages(t *testing.T, page string) {
	cells := mdFirstCell.FindAllString(proseOf(t, page), -1)
	if len(cells) == 0 {
		t.Fatalf("%s quotes no messages", page)
	}
	code := productCode(t)
	for _, m := range mdCode.FindAllStringSubmatch(strings.Join(cells, "\n"), -1) {
		if !strings.Contains(code, m[1]) {
			t.Errorf("%s quotes %q, which no message contains", page, m[1])
		}
	}
}

func productCode(t *testing.T) string {
	var code strings.Builder
	for _, file := range filesEndingIn(t, ".go", "cmd", "host", "plugins", "sdk") {
		if !strings.HasSuffix(file, "_test.go") {
			code.WriteString(readWithout(t, file, commentLine))
		}
	}
	return code.String()
}

func proseOf(t *testing.T, page string) string { return readWithout(t, page, mdCodeBlock) }

func readWithout(t *testing.T, file string, omit *regexp.Regexp) string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return omit.ReplaceAllString(string(text), "")
}

// filesEndingIn searches the given paths of the repository.
func filesEndingIn(t *testing.T, suffix string, roots ...string) (files []string) {
	for _, root := range roots {
		err := filepath.WalkDir(filepath.Join("../..", root), func(path string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(path, suffix) {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}
