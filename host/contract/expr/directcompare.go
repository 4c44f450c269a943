package expr

import (
	"bytes"
	"regexp"
	"time"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/sdk"
)

// signs is the result of a comparison if its left side is less, equal and greater.
type signs [3]bool

var accepts = map[string]signs{
	operators.Less: {true, false, false}, operators.LessEquals: {true, true, false}, operators.Equals: {false, true, false},
	operators.Greater: {false, false, true}, operators.GreaterEquals: {false, true, true},
}

var textTests = map[string]func(a, b []byte) bool{"contains": bytes.Contains, "startsWith": bytes.HasPrefix, "endsWith": bytes.HasSuffix}

func (t translator) equal(a, b ast.Expr) term[bool] {
	switch {
	case b.AsIdent() == anyNull:
		return t.isNull(a)
	case a.AsIdent() == anyNull:
		return t.isNull(b)
	case t.has(a, types.BoolType):
		return binary(t.condition(a), t.condition(b), func(x, y bool) bool { return x == y })
	}
	return t.compare(a, b, accepts[operators.Equals])
}

func (t translator) has(e ast.Expr, want *types.Type) bool {
	return t.tree.GetType(e.ID()).IsExactType(want)
}

// isNull leaves out json columns, which have a null of their own.
func (t translator) isNull(e ast.Expr) term[bool] {
	i, ok := t.inputs[e.AsIdent()]
	if !ok || e.Kind() != ast.IdentKind || t.variables[i].Type.Kind == sdk.TypeJSON {
		return nil
	}
	return func(r *Row) bool {
		v := r.Variables[i]
		r.require(*v.Err == nil)
		return *v.Err == nil && v.Buffer.IsNull(r.index)
	}
}

// member leaves long lists to CEL, which makes a set of them.
func (t translator) member(e, list ast.Expr) term[bool] {
	const longest = 16
	elements := list.AsList().Elements()
	if len(elements) == 0 || len(elements) > longest || t.has(e, decimalType) {
		return nil
	}
	found := constant(false)
	for _, element := range elements {
		if element.Kind() != ast.LiteralKind || !t.has(element, t.tree.GetType(e.ID())) {
			return nil
		}
		found = shortCircuit(true, found, t.equal(e, element))
	}
	return found
}

func (t translator) compare(a, b ast.Expr, want signs) term[bool] {
	switch {
	case t.has(a, types.StringType) && want == accepts[operators.Equals]:
		return binary(t.text(a), t.text(b), bytes.Equal)
	case t.has(a, types.StringType):
		return binary(t.text(a), t.text(b), func(x, y []byte) bool { return want[1+bytes.Compare(x, y)] })
	case t.has(a, types.TimestampType):
		return binary(t.instant(a), t.instant(b), func(x, y time.Time) bool { return want[1+x.Compare(y)] })
	case t.has(a, decimalType), t.has(b, decimalType), t.has(a, types.IntType) && t.has(b, types.IntType):
		x, y := align(t.exact(a), t.exact(b))
		return compareNumbers(x.digits, y.digits, want)
	}
	return compareNumbers(t.float(a), t.float(b), want)
}

func compareNumbers[T int64 | float64](a, b term[T], want signs) term[bool] {
	if a == nil || b == nil {
		return nil
	}
	return func(r *Row) bool {
		x, y := a(r), b(r)
		switch {
		case x < y:
			return want[0]
		case x > y:
			return want[2]
		}
		r.require(x == y) // or else one is NaN
		return want[1]
	}
}

func (t translator) text(e ast.Expr) term[[]byte] {
	if v, ok := e.AsLiteral().(types.String); ok {
		return constant([]byte(v))
	}
	return t.readText(e)
}

func (t translator) matches(e, pattern ast.Expr) term[bool] {
	text, ok := pattern.AsLiteral().(types.String)
	re, err := regexp.Compile(string(text))
	if !ok || err != nil {
		return nil
	}
	return unary(t.text(e), re.Match)
}

func (t translator) instant(e ast.Expr) term[time.Time] {
	if name, args := call(e); name == "timestamp" && args[0].Kind() == ast.LiteralKind {
		if v, ok := args[0].AsLiteral().ConvertToType(types.TimestampType).(types.Timestamp); ok {
			return constant(v.Time)
		}
	}
	return read(t, e, (*column.Buffer).UTC, sdk.TypeDate, sdk.TypeTimestamp)
}
