package value

import "strings"

var (
	escapeStep   = strings.NewReplacer("/", "~1", "~", "~0")
	unescapeStep = strings.NewReplacer("~1", "/", "~0", "~")
)

// Pointer writes a path as a JSON pointer (RFC 6901).
func Pointer(path ...string) (pointer string) {
	for _, step := range path {
		pointer += "/" + escapeStep.Replace(step)
	}
	return pointer
}

// Path is the inverse of Pointer. The pointer must be empty or begin with a slash.
func Path(pointer string) []string {
	path := strings.Split(pointer, "/")[1:]
	for i, step := range path {
		path[i] = unescapeStep.Replace(step)
	}
	return path
}
