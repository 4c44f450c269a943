package sample

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"

	"github.com/go-json-experiment/json/jsontext"
)

var looksLikeJSON = regexp.MustCompile(`^(\{|\[\s*[\[\]{"\d-]|//|/\*)`)

// lenient leaves it to the contract to refuse single records.
var lenient = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

// isJSONLines bears broken lines, as long as half of the first ones are objects.
func isJSONLines(text []byte) bool {
	lines, objects := 0, 0
	for line := range bytes.Lines(text) {
		if line = bytes.TrimSpace(line); len(line) == 0 {
			continue
		}
		if line[0] == '{' && jsontext.Value(line).IsValid(lenient...) {
			objects++
		}
		if lines++; lines == 100 {
			break
		}
	}
	return lines > 1 && 2*objects >= lines
}

func (f *file) splitLines() {
	at := 0
	for line := range bytes.Lines(f.wholeLines()) {
		if len(bytes.TrimSpace(line)) > 0 {
			f.add(span{at, at + len(bytes.TrimRight(line, "\r\n"))})
		}
		at += len(line)
	}
}

// list is an array that may hold a document's records.
type list struct {
	pointer  string
	elements []span
	bytes    int
}

// documents reads one JSON value after the other.
type documents struct {
	*file
	dec  *jsontext.Decoder
	best list
}

func (f *file) splitDocuments() error {
	d := documents{file: f, dec: jsontext.NewDecoder(bytes.NewBuffer(f.text), lenient...)}
	for !f.full() {
		switch err := d.next(); {
		case err == io.EOF || f.cut && errors.Is(err, io.ErrUnexpectedEOF):
			return d.found()
		case err != nil:
			return d.explain(err)
		}
	}
	return nil
}

func (d *documents) found() error {
	if len(d.Records) == 0 && len(d.options.At) > 1 {
		return fmt.Errorf("there is no list of records at %s", d.options.At)
	}
	return nil
}

func (d *documents) explain(err error) error {
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return fmt.Errorf("line %d is not valid JSON: %w", d.lineAt(int(syntax.ByteOffset)), syntax.Err)
	}
	return err
}

func (d *documents) offset() int { return int(d.dec.InputOffset()) }

// next adds the records of one document.
func (d *documents) next() error {
	d.best = list{}
	from := len(d.text) - len(bytes.TrimLeft(d.text[d.offset():], " \t\r\n"))
	err := d.search()
	switch whole := (span{from, d.offset()}); {
	case err == io.EOF:
	case len(d.options.At) > 1 || d.options.At == "" && d.text[from] == '[':
		d.addList()
	case d.options.At == "" && len(d.Records) == 0 && 2*d.best.bytes > len(d.text):
		d.note("The list at %s was taken for the records; --at names another, --at / the whole document.", d.best.pointer)
		d.addList()
	case err == nil:
		d.add(whole)
	}
	return err
}

func (d *documents) addList() {
	if len(d.Records) == 0 && len(d.best.elements) > 0 {
		d.note("Each element of the list is one record. file-source needs them one to a line, as jq -c writes them.")
	}
	for _, e := range d.best.elements {
		d.add(e)
	}
}

// search reads one value, and keeps the largest list that is not inside another.
func (d *documents) search() error {
	token, err := d.dec.ReadToken()
	if err != nil || token.Kind() != '{' && token.Kind() != '[' {
		return err
	}
	if token.Kind() == '[' {
		err = d.readList()
	} else {
		for err == nil && d.dec.PeekKind() != '}' {
			err = d.search()
		}
	}
	if err == nil {
		_, err = d.dec.ReadToken()
	}
	return err
}

// schemaFields is the largest list in an event of Debezium, but holds no records.
const schemaFields = "/schema/fields"

func (d *documents) readList() error {
	l := list{pointer: string(d.dec.StackPointer())}
	wanted := l.pointer == d.options.At || d.options.At == "" && d.dec.PeekKind() == '{' && l.pointer != schemaFields
	from := d.offset()
	for d.dec.PeekKind() != ']' {
		element, err := d.dec.ReadValue()
		if err != nil {
			return err
		}
		if len(l.elements) < d.options.Records {
			l.elements = append(l.elements, span{d.offset() - len(element), d.offset()})
		}
		if l.bytes = d.offset() - from; wanted && l.bytes > d.best.bytes {
			d.best = l
		}
	}
	return nil
}
