package config

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/hashicorp/hcl/v2/hclwrite"

	"github.com/twg-io/twg/host/contract/spec"
)

// FormatContract writes what inference finds of a contract (no checks, no CEL) in
// the standard layout. Remarks become comments above the column of their key, and
// those of the key "" above the contract.
func FormatContract(c spec.Contract, remarks map[string][]string) string {
	var b strings.Builder
	b.WriteString(comments(remarks[""]))
	fmt.Fprintf(&b, "contract %s {\n%s\n\n", quote(c.Name), strings.Join(contractLines(c), "\n"))
	for _, column := range c.Columns {
		b.WriteString(comments(remarks[column.Name]) + formatBlock("column", column.Name, columnLines(column)))
	}
	b.WriteString("}\n")
	return string(hclwrite.Format([]byte(b.String())))
}

// FormatRegistry writes a registry block without any login.
func FormatRegistry(name, url string) string {
	return formatBlock("registry", name, lines{"url = " + quote(url)})
}

func formatBlock(kind, name string, l lines) string {
	if len(l) == 1 {
		return fmt.Sprintf("%s %s { %s }\n", kind, quote(name), l[0])
	}
	return fmt.Sprintf("%s %s {\n%s\n}\n", kind, quote(name), strings.Join(l, "\n"))
}

type lines []string

func (l *lines) text(name, value string) { l.addIf(value != "", name, quote(value)) }

func (l *lines) addIf(wanted bool, name, expr string) {
	if wanted {
		*l = append(*l, name+" = "+expr)
	}
}

func contractLines(c spec.Contract) (l lines) {
	l.text("format", string(c.Format))
	l.text("key_format", string(c.Keys.Format))
	l.text("key_window", c.Keys.Window)
	l.text("doc", c.Doc)
	l.text("delimiter", c.Delimiter)
	l.text("envelope", c.Envelope)
	l.text("decimals", c.Decimals)
	l.schema(c.Schema)
	l.addIf(len(c.NestedJSON) > 0, "nested_json", quoteAll(c.NestedJSON))
	l.addIf(len(c.PrimaryKey) > 0, "primary_key", quoteAll(c.PrimaryKey))
	l.text("tombstones", c.Tombstones)
	l.addIf(c.DropOther, "keep_other", "false")
	return l
}

func (l *lines) schema(s spec.Schema) {
	if s.Registry != nil {
		l.text("registry", s.Registry.Name)
	}
	l.text("subject", s.Subject)
	l.addIf(s.Version > 0, "version", strconv.Itoa(s.Version))
	l.text("schema_file", s.File)
	l.text("message", s.Message)
	l.text("framing", s.Framing)
}

func columnLines(c spec.Column) (l lines) {
	l.text("type", c.Type.String())
	l.text("from", c.From)
	l.text("unit", string(c.Unit))
	l.text("zone", c.Zone)
	l.addIf(c.Nullable, "nullable", "true")
	l.addIf(c.Default != "", "default", fromJSON(c.Default))
	l.text("doc", c.Doc)
	return l
}

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// fromJSON relies on JSON being HCL but for what strings may hold.
func fromJSON(text string) string {
	return jsonString.ReplaceAllStringFunc(text, func(quoted string) string {
		var s string
		_ = json.Unmarshal([]byte(quoted), &s) // spec promises JSON
		return quote(s)
	})
}

func quoteAll(texts []string) string {
	quoted := make([]string, len(texts))
	for i, t := range texts {
		quoted[i] = quote(t)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// quote writes a string that is neither a template nor able to control a terminal.
func quote(text string) string {
	text = escapeInvisible(strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\t", `\t`, "\n", `\n`).Replace(text))
	if strings.ContainsAny(text, `{\`) {
		text = strings.NewReplacer("$", `\u0024`, "%", `\u0025`).Replace(text)
	}
	return `"` + text + `"`
}

func escapeInvisible(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case unicode.IsPrint(r):
			b.WriteRune(r)
		case r <= 0xffff:
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			fmt.Fprintf(&b, `\U%08x`, r)
		}
	}
	return b.String()
}

// commentLine matches as many words as fit an indented comment of 80 columns.
var commentLine = regexp.MustCompile(`(.{1,76}|\S+)(?: +|$)`)

func comments(remarks []string) (text string) {
	for _, r := range remarks {
		text += commentLine.ReplaceAllString(escapeInvisible(r), "# $1\n")
	}
	return text
}
