package contract

import (
	"fmt"
	"strings"
)

// Problem is a mistake in a contract.
type Problem struct {
	Contract string
	// Block is "column" or "rule" with its Name, or empty for the contract itself.
	Block, Name string
	// Attribute is empty if the block as a whole is at fault.
	Attribute       string
	Summary, Detail string
	// Offset is the byte at fault in an expression, or -1.
	Offset int
}

func (p Problem) Error() string {
	where := fmt.Sprintf("contract %q", p.Contract)
	if p.Block != "" {
		where += fmt.Sprintf(", %s %q", p.Block, p.Name)
	}
	if p.Attribute != "" {
		where += ", " + p.Attribute
	}
	return fmt.Sprintf("%s: %s. %s", where, p.Summary, p.Detail)
}

// Problems are all the mistakes that were found.
type Problems []Problem

// Err is ps, or nil if there are none.
func (ps Problems) Err() error {
	if len(ps) == 0 {
		return nil
	}
	return ps
}

func (ps Problems) Error() string {
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.Error()
	}
	return strings.Join(lines, "\n")
}
