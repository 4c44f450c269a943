package devkafka

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// document is a line that is JSON, as far as keys and timestamps need it.
type document struct{ root any }

func parse(line []byte) (document, error) {
	if !utf8.Valid(line) { // the decoder would quietly change the key
		return document{}, errors.New("it is not UTF-8; save the file as UTF-8")
	}
	d := json.NewDecoder(bytes.NewReader(line))
	d.UseNumber() // a key that is a large number keeps its digits
	var root any
	if err := d.Decode(&root); err != nil {
		return document{}, fmt.Errorf("it is not JSON: %w; each line must be one whole value (jq -c '.[]' makes lines of an array)", err)
	}
	if d.More() {
		return document{}, errors.New("more follows its JSON value; give each a line of its own, without a comma")
	}
	return document{root}, nil
}

// key is the value at a pointer, as bytes; nil where there is none or it is
// null.
func (d document) key(pointer string) ([]byte, error) {
	v, err := d.at(pointer)
	if err != nil {
		return nil, err
	}
	switch v := v.(type) {
	case nil:
		return nil, nil
	case string:
		return []byte(v), nil
	case json.Number:
		return []byte(v), nil
	case bool:
		return strconv.AppendBool(nil, v), nil
	}
	return nil, fmt.Errorf("%s is an object or a list, which cannot be a key", pointer)
}

func (d document) time(pointer string) (time.Time, error) {
	v, err := d.at(pointer)
	if err != nil {
		return time.Time{}, err
	}
	switch v := v.(type) {
	case json.Number:
		if ms, err := v.Int64(); err == nil {
			return time.UnixMilli(ms), nil
		}
	case string:
		for _, zone := range []string{"Z07:00", "Z0700", "Z07"} {
			if t, err := time.Parse("2006-01-02T15:04:05"+zone, strings.Replace(v, " ", "T", 1)); err == nil {
				return t, nil
			}
		}
	}
	return time.Time{}, fmt.Errorf("%s is neither a number of milliseconds nor an RFC 3339 time with its zone, like 2026-01-31T12:00:00Z", pointer)
}

// at follows a JSON pointer, or takes a name for a field of the outermost
// object. A field that is not there is null.
func (d document) at(pointer string) (any, error) {
	if !strings.HasPrefix(pointer, "/") {
		pointer = "/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(pointer)
	}
	v := d.root
	for _, name := range strings.Split(pointer[1:], "/") {
		name = strings.NewReplacer("~1", "/", "~0", "~").Replace(name)
		switch in := v.(type) {
		case map[string]any:
			v = in[name]
		case []any:
			i, err := strconv.Atoi(name)
			if err != nil || i < 0 {
				return nil, fmt.Errorf("%s leads into a list, where %q is no index", pointer, name)
			}
			if v = nil; i < len(in) {
				v = in[i]
			}
		case nil:
			return nil, nil
		default:
			return nil, fmt.Errorf("%s leads into a value that has no fields", pointer)
		}
	}
	return v, nil
}
