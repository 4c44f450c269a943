package spec

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twg-io/twg/sdk"
)

// MaxTypeDepth is how deep lists and structs may be nested in a type.
const MaxTypeDepth = 32

// ParseType reads what sdk.Type.String writes. The fields of a struct are nullable.
func ParseType(text string) (sdk.Type, error) { return parseType(text, 0) }

func parseType(text string, depth int) (sdk.Type, error) {
	if depth > MaxTypeDepth {
		return sdk.Type{}, fmt.Errorf("the type is nested more than %d deep", MaxTypeDepth)
	}
	name, args, err := splitCall(strings.TrimSpace(text))
	if err != nil {
		return sdk.Type{}, err
	}
	switch kind := sdk.TypeKind(name); kind {
	case sdk.TypeDecimal:
		return decimalType(args)
	case sdk.TypeTimestamp:
		return timestampType(args)
	case sdk.TypeList:
		return listType(args, depth)
	case sdk.TypeStruct:
		return structType(args, depth)
	case sdk.TypeBool, sdk.TypeInt32, sdk.TypeInt64, sdk.TypeFloat32, sdk.TypeFloat64, sdk.TypeString,
		sdk.TypeBytes, sdk.TypeDate, sdk.TypeTime, sdk.TypeUUID, sdk.TypeJSON:
		if args != nil {
			return sdk.Type{}, fmt.Errorf("%s takes no parameters", name)
		}
		return sdk.Type{Kind: kind}, nil
	}
	return sdk.Type{}, fmt.Errorf("there is no type %q: use bool, int32, int64, float32, float64, decimal(p,s), "+
		"string, bytes, date, time, timestamp, uuid, json, list(type) or struct(name type, ...)", name)
}

// splitCall takes name(a, b(c, d)) apart.
func splitCall(text string) (name string, args []string, err error) {
	name, rest, isCall := strings.Cut(text, "(")
	depth, from := 1, 0
	for i := 0; i < len(rest) && depth > 0; i++ {
		if rest[i] == '(' {
			depth++
		} else if rest[i] == ')' {
			depth--
		}
		if depth == 0 || depth == 1 && rest[i] == ',' {
			args, from = append(args, strings.TrimSpace(rest[from:i])), i+1
		}
	}
	if isCall && (depth != 0 || from != len(rest)) {
		return "", nil, fmt.Errorf("the parentheses of %q do not match", text)
	}
	return strings.TrimSpace(name), args, nil
}

func decimalType(args []string) (sdk.Type, error) {
	if len(args) == 2 {
		p, errP := strconv.Atoi(args[0])
		s, errS := strconv.Atoi(args[1])
		if errP == nil && errS == nil && p >= 1 && p <= 38 && s >= 0 && s <= p {
			return sdk.Type{Kind: sdk.TypeDecimal, Precision: p, Scale: s}, nil
		}
	}
	return sdk.Type{}, errors.New("write decimal(p,s), with 1 to 38 digits in all, s of them after the point")
}

// ValidUnit reports whether u is s, ms, us or ns.
func ValidUnit(u sdk.TimeUnit) bool {
	return u == sdk.Seconds || u == sdk.Milliseconds || u == sdk.Microseconds || u == sdk.Nanoseconds
}

func timestampType(args []string) (sdk.Type, error) {
	t := sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Microseconds}
	if len(args) > 0 && ValidUnit(sdk.TimeUnit(args[0])) {
		t.Unit, args = sdk.TimeUnit(args[0]), args[1:]
	}
	if len(args) > 0 && (args[0] == "local" || strings.EqualFold(args[0], "utc")) {
		t.Local, args = args[0] == "local", args[1:]
	}
	if len(args) > 0 {
		return sdk.Type{}, errors.New("write timestamp, timestamp(unit) or timestamp(unit,local), " +
			"with the unit s, ms, us or ns; a time zone goes into the column's attribute zone")
	}
	return t, nil
}

func listType(args []string, depth int) (sdk.Type, error) {
	if len(args) != 1 {
		return sdk.Type{}, errors.New("a list has one type of element, as in list(string)")
	}
	elem, err := parseType(args[0], depth+1)
	return sdk.Type{Kind: sdk.TypeList, Elem: &elem}, err
}

var errStruct = errors.New("a struct lists names and types, as in struct(city string, zip string)")

func structType(args []string, depth int) (sdk.Type, error) {
	if len(args) == 0 {
		return sdk.Type{}, errStruct
	}
	t := sdk.Type{Kind: sdk.TypeStruct}
	for _, arg := range args {
		f, err := parseField(arg, depth)
		if err != nil {
			return sdk.Type{}, err
		}
		if slices.ContainsFunc(t.Fields, func(c sdk.Column) bool { return c.Name == f.Name }) {
			return sdk.Type{}, fmt.Errorf("the struct has two fields %q", f.Name)
		}
		t.Fields = append(t.Fields, f)
	}
	return t, nil
}

func parseField(text string, depth int) (sdk.Column, error) {
	head, _, _ := strings.Cut(text, "(")
	i := strings.LastIndexAny(strings.TrimSpace(head), " \t\n")
	if i < 0 || text[i-1] == ':' {
		return sdk.Column{}, errStruct
	}
	t, err := parseType(text[i:], depth+1)
	return sdk.Column{Name: strings.TrimSpace(text[:i]), Type: t, Nullable: true}, err
}
