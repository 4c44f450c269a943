package zerobustest

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

var sqlWord = regexp.MustCompile(`[\w.-]+(\([\d, ]+\))?|\S`)

// ParseSQL reads statements of the form CREATE TABLE a.b.c (name TYPE [NOT NULL], ...);
func ParseSQL(text string) (tables []delta.Table, _ error) {
	p := &parser{}
	for i, line := range strings.Split(strings.ReplaceAll(text, "`", ""), "\n") {
		line, _, _ = strings.Cut(line, "--")
		for _, w := range sqlWord.FindAllString(line, -1) {
			p.words = append(p.words, word{w, i + 1})
		}
	}
	for len(tables) == 0 || len(p.words) > 0 {
		tables = append(tables, p.statement())
	}
	return tables, p.err
}

type word struct {
	text string
	line int
}

// parser drops the rest of its input at the first error.
type parser struct {
	words []word
	last  word
	err   error
}

func (p *parser) next() string {
	if p.last.text = ""; len(p.words) > 0 {
		p.last, p.words = p.words[0], p.words[1:]
	}
	return p.last.text
}

func (p *parser) require(ok bool, what string) {
	if !ok && p.err == nil {
		p.words, p.err = nil, fmt.Errorf("line %d: expected %s, found %q", max(p.last.line, 1), what, p.last.text)
	}
}

func (p *parser) expect(texts ...string) {
	for _, text := range texts {
		p.require(strings.EqualFold(p.next(), text), text)
	}
}

func (p *parser) accept(text string) bool {
	return len(p.words) > 0 && strings.EqualFold(p.words[0].text, text) && p.next() != ""
}

func (p *parser) statement() (t delta.Table) {
	if p.expect("CREATE", "TABLE"); p.accept("IF") {
		p.expect("NOT", "EXISTS")
	}
	t.Name = strings.ToLower(p.next())
	p.require(strings.Count(t.Name, ".") == 2, "catalog.schema.table")
	t.Columns = p.columns("(", ")")
	p.accept(";")
	return t
}

func (p *parser) columns(begin, end string) (out []delta.Column) {
	for p.expect(begin); len(out) == 0 || p.accept(","); {
		c := delta.Column{Name: p.next(), Position: len(out)}
		p.accept(":")
		if c.Type, c.NotNull = p.dataType(), p.accept("NOT"); c.NotNull {
			p.expect("NULL")
		}
		out = append(out, c)
	}
	p.expect(end)
	return out
}

func (p *parser) dataType() delta.Type {
	t := delta.Scalar(p.next())
	switch t.Kind {
	case delta.Struct:
		t.Fields = p.columns("<", ">")
	case delta.Array, delta.Map:
		if p.expect("<"); t.Kind == delta.Map {
			t.Key = new(p.dataType())
			p.expect(",")
		}
		t.Elem = new(p.dataType())
		p.expect(">")
	default:
		p.require(protoKinds[t.Kind] != 0, "a type")
	}
	return t
}
