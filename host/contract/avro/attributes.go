package avro

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

func readJSON(text string) (tree any, err error) {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	err = d.Decode(&tree)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return nil, fmt.Errorf("line %d: %w", 1+strings.Count(text[:min(len(text), int(syntax.Offset))], "\n"), err)
	}
	if err == nil && strings.TrimSpace(text[d.InputOffset():]) != "" {
		return nil, errors.New("more text follows the schema")
	}
	return tree, err
}

// attributes is an object of a schema's JSON. One of the wrong type counts as missing.
type attributes map[string]any

func asAttributes(v any) attributes {
	a, _ := v.(map[string]any)
	return a
}

func (a attributes) text(name string) string {
	s, _ := a[name].(string)
	return s
}

func (a attributes) texts(name string) (out []string) {
	list, _ := a[name].([]any)
	for _, v := range list {
		out = append(out, fmt.Sprint(v))
	}
	return out
}

// number also takes one in quotes, as Kafka Connect writes them.
func (a attributes) number(name string, otherwise int) int {
	n, err := strconv.ParseInt(fmt.Sprint(a[name]), 10, 32)
	if err != nil {
		return otherwise
	}
	return int(n)
}
