package contract

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// origin is the part of a record that a column is taken from.
type origin uint8

const (
	fromValue origin = iota
	fromKey
	fromEnvelope
	fromHeader
	fromTopic
	fromPartition
	fromPosition
	// From here on, a timestamp is an instant, unless it is computed for a column with a zone.
	fromTimestamp
	fromWindowStart
	fromWindowEnd
	fromExpr
)

var origins = map[string]origin{
	"value": fromValue, "key": fromKey, "envelope": fromEnvelope, "header": fromHeader,
	"topic": fromTopic, "partition": fromPartition, "position": fromPosition, "timestamp": fromTimestamp,
	"window_start": fromWindowStart, "window_end": fromWindowEnd,
}

type source struct {
	origin origin
	// path is the steps of a pointer, or the name of a header.
	path []string
}

func sourceOf(c spec.Column) (source, error) {
	switch {
	case c.Expr != "" && c.From != "":
		return source{}, errors.New("a column has either from or expr")
	case c.Expr != "":
		return source{origin: fromExpr}, nil
	case c.From == "":
		return source{fromValue, []string{c.Name}}, nil
	case c.From[0] == '/':
		return parseSource("value:" + c.From)
	}
	return parseSource(c.From)
}

var pointer = regexp.MustCompile(`^/([^~]|~[01])*$`)

func parseSource(from string) (source, error) {
	name, rest, hasRest := strings.Cut(from, ":")
	switch o, known := origins[name]; {
	case o == fromHeader && rest != "":
		return source{o, []string{rest}}, nil
	case known && o != fromHeader && !hasRest:
		return source{origin: o}, nil
	case known && o < fromHeader && pointer.MatchString(rest):
		return source{o, value.Path(rest)}, nil
	}
	return source{}, errors.New("write a JSON pointer such as /address/city, or value, key, key:/id, " +
		"envelope:/op, header:name, topic, partition, position, timestamp, window_start or window_end")
}

// inTable reports that s is in a row of Debezium's source table, not in what Debezium says of it.
func (s source) inTable() bool {
	return s.origin < fromEnvelope || s.within("before") || s.within("after")
}

func (s source) within(image string) bool {
	return s.origin == fromEnvelope && len(s.path) > 0 && s.path[0] == image
}

var typesOfOrigin = map[origin][]sdk.TypeKind{
	fromTopic:       {sdk.TypeString},
	fromPartition:   {sdk.TypeInt32, sdk.TypeInt64},
	fromPosition:    {sdk.TypeInt32, sdk.TypeInt64},
	fromTimestamp:   {sdk.TypeTimestamp, sdk.TypeInt64},
	fromWindowStart: {sdk.TypeTimestamp, sdk.TypeInt64},
	fromWindowEnd:   {sdk.TypeTimestamp, sdk.TypeInt64},
}

func (s source) takes(t sdk.Type) bool {
	kinds, fixed := typesOfOrigin[s.origin]
	return !fixed || slices.Contains(kinds, t.Kind)
}
