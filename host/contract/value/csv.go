package value

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// CSVHeader is the record header in which file-source sends a file's first line.
const CSVHeader = "columns"

// ErrBlank is a line of CSV with nothing but delimiters and spaces.
var ErrBlank = errors.New("the line is blank")

// CSV decodes lines into objects of untyped text. It splits as file-source does.
type CSV struct {
	// Delimiter is zero for whichever of , ; tab and | the header has most of.
	Delimiter byte
	// Expected names replace those of the header that differ only in case and in
	// what stands between words. A header must have one of them.
	Expected []string

	header    string
	delimiter string
	names     []string
	headerErr error
}

// Decode adds a line. Fields without a name are column_1, column_2 and so on. An
// empty field is null unless it is quoted.
func (c *CSV) Decode(t *Tree, header, line []byte) error {
	if c.delimiter == "" || c.header != string(header) {
		c.header = string(header)
		c.headerErr = c.readHeader()
	}
	if c.headerErr != nil {
		return c.headerErr
	}
	line = bytes.TrimRight(line, "\r") // Python on Windows ends lines with two
	if strings.Trim(view(line), c.delimiter+" \t") == "" {
		return ErrBlank
	}
	defer t.End(t.BeginObject())
	return c.addFields(t, t.checked(view(line)))
}

func (c *CSV) addFields(t *Tree, line string) error {
	for i, more := 0, true; more; i++ {
		quoted := strings.HasPrefix(line, `"`)
		var field string
		var err error
		if field, line, more, err = cutField(line, c.delimiter); err != nil {
			return err
		}
		if err = c.addField(t, i, field, quoted); err != nil {
			return err
		}
		if !more && i+1 < len(c.names) && c.names[i+1] != "" {
			return fmt.Errorf("the line has fewer fields than the header: %d of %d", i+1, len(c.names))
		}
	}
	return t.err
}

func (c *CSV) addField(t *Tree, i int, field string, quoted bool) error {
	switch {
	case t.Full():
		return ErrTooLarge
	case i < len(c.names) && c.names[i] != "":
		t.name = c.names[i]
	case c.header != "" && field == "":
		return nil
	case c.header != "" && i >= len(c.names):
		return fmt.Errorf("the line has more fields than the header's %d: quote fields that contain %q", len(c.names), c.delimiter)
	default:
		t.name = unnamed(i)
	}
	if field == "" && !quoted {
		t.add(node{kind: Null, untyped: true})
	} else {
		t.add(node{kind: String, text: field, untyped: true})
	}
	return nil
}

func unnamed(i int) string { return "column_" + strconv.Itoa(i+1) }

func (c *CSV) readHeader() error {
	c.delimiter = string(rune(cmp.Or(c.Delimiter, guessDelimiter(c.header))))
	c.names = splitHeader(c.header, c.delimiter)
	err := checkNames(c.names)
	for _, name := range c.Expected {
		c.respell(name)
	}
	return cmp.Or(err, c.checkExpected())
}

func (c *CSV) checkExpected() error {
	found := func(name string) bool { return slices.Contains(c.names, name) || strings.HasPrefix(name, "column_") }
	switch {
	case c.Expected == nil || slices.ContainsFunc(c.Expected, found):
		return nil
	case c.header == "":
		return errors.New(`the record has no header: take fields by number, as in from = "/column_1"`)
	case len(c.names) == 1 && strings.ContainsAny(c.header, ",;\t|") && guessDelimiter(c.header) != c.delimiter[0]:
		return fmt.Errorf("the header %.60q has no %q: set delimiter = %q in the contract and the source", c.header, c.delimiter, string(rune(guessDelimiter(c.header))))
	}
	return fmt.Errorf("the header %.60q names no column of the contract: if it is a title, set the source's skip_lines", c.header)
}

var joinWords = strings.NewReplacer(" ", "", "_", "", "-", "")

func (c *CSV) respell(expected string) {
	i := slices.IndexFunc(c.names, func(name string) bool { return strings.EqualFold(joinWords.Replace(name), joinWords.Replace(expected)) })
	if i >= 0 && !slices.Contains(c.names, expected) && !slices.Contains(c.Expected, c.names[i]) {
		c.names[i] = expected
	}
}

func guessDelimiter(header string) byte {
	var counts [256]int
	best, quoted := byte(','), false
	for _, c := range []byte(header) {
		quoted = quoted != (c == '"')
		if !quoted && strings.IndexByte(",;\t|", c) >= 0 {
			if counts[c]++; counts[c] > counts[best] {
				best = c
			}
		}
	}
	return best
}

func splitHeader(header, delimiter string) (names []string) {
	header = strings.TrimPrefix(header, byteOrderMark)
	for more := true; more; {
		var name string
		name, header, more, _ = cutField(header, delimiter)
		names = append(names, strings.TrimSpace(name))
	}
	return names
}

func checkNames(names []string) error {
	var t Tree
	seen := map[string]bool{}
	for _, name := range names {
		if name != "" && seen[name] {
			return fmt.Errorf("the header has two columns %q", name)
		}
		seen[t.checked(name)] = true
	}
	for i, name := range names {
		if name == "" && seen[unnamed(i)] {
			return fmt.Errorf("the header has a column %q, which is also what its unnamed one is called", unnamed(i))
		}
	}
	return t.err
}
