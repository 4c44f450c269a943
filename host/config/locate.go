package config

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hashicorp/hcl/v2"
)

// ContractProblem is what compiling a contract has found.
type ContractProblem struct {
	// Block is empty, "column" or "rule"; Name is that block's.
	Contract, Block, Name, Attribute string
	Summary, Detail                  string
	// Offset is a byte of the attribute's text, or -1.
	Offset int
}

// Locate maps a problem to its place in the file. It returns nothing if the problem
// may be a consequence of an error that Load reported.
func (c *Config) Locate(p ContractProblem) Diagnostics {
	k := c.Contract(p.Contract)
	if k == nil {
		return Diagnostics{{Severity: severityError, File: c.Filename, Summary: p.Summary, Detail: c.Secrets.Hide(p.Detail)}}
	}
	b, ok := k.parts[part{p.Block, p.Name}]
	if !ok {
		b = k.block
	}
	if b.doubtful || k.Doubtful() && slices.Contains(acrossColumns, p.Attribute) {
		return nil
	}
	return Diagnostics{k.doc.errorAt(k.doc.within(b.valueAt(p.Attribute), p.Offset), p.Summary, k.guess(p)+p.Detail)}
}

var unknownColumn = regexp.MustCompile(`no column "([^"]+)`)

// guess asks for the column whose name a problem may have misspelt.
func (c *Contract) guess(p ContractProblem) string {
	var names []string
	for _, column := range c.Columns {
		names = append(names, column.Name)
	}
	if m := unknownColumn.FindStringSubmatch(p.Detail); m != nil && slices.Contains(acrossColumns, p.Attribute) && !slices.Contains(names, m[1]) {
		return Guess(m[1], names)
	}
	return ""
}

// acrossColumns are the attributes that depend on other blocks of their contract.
var acrossColumns = []string{"expr", "filter", "primary_key", "event_time"}

// Doubtful reports whether a part of the contract could not be read as it was meant.
func (c *Contract) Doubtful() bool {
	for _, b := range c.parts {
		if b.doubtful {
			return true
		}
	}
	return c.doubtful
}

// within narrows the range of a quoted string to the character at a byte of its value.
func (d *document) within(r hcl.Range, offset int) hcl.Range {
	source := string(r.SliceBytes(d.src))
	rest, quoted := strings.CutPrefix(source, `"`)
	if offset < 0 || !quoted || strings.Contains(source, "${") || strings.Contains(source, "%{") {
		return r
	}
	for offset > 0 {
		char, _, tail, err := strconv.UnquoteChar(rest, '"')
		if err != nil {
			return r
		}
		rest, offset = tail, offset-utf8.RuneLen(char)
	}
	skipped := source[:len(source)-len(rest)]
	r.Start.Byte += len(skipped)
	r.Start.Column += utf8.RuneCountInString(skipped)
	r.End = hcl.Pos{Line: r.Start.Line, Column: r.Start.Column + 1, Byte: r.Start.Byte + 1}
	return r
}
