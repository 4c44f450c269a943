package expr

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/sdk"
)

// fixedPoint is an integer or a decimal whose digits fit 64 bits.
type fixedPoint struct {
	digits term[int64]
	scale  int
}

func (t translator) exact(e ast.Expr) fixedPoint {
	switch name, args := call(e); {
	case e.Kind() == ast.LiteralKind:
		return exactLiteral(e.AsLiteral())
	case name == "decimal" && args[0].Kind() == ast.LiteralKind:
		return exactLiteral(args[0].AsLiteral())
	case name == "size":
		return fixedPoint{digits: unary(t.text(args[0]), func(s []byte) int64 { return int64(utf8.RuneCount(s)) })}
	case len(args) == 2 && (t.has(e, types.IntType) || t.has(e, decimalType) && name != operators.Divide):
		return calculate(name, t.exact(args[0]), t.exact(args[1]))
	case t.has(e, decimalType):
		return t.decimalVariable(e)
	}
	return fixedPoint{digits: t.readInt(e)}
}

func exactLiteral(v Val) fixedPoint {
	d, ok := toDecimal(v).(decimal)
	if !ok {
		return fixedPoint{}
	}
	whole, fraction, _ := strings.Cut(d.String(), ".")
	digits, err := strconv.ParseInt(whole+fraction, 10, 64)
	if err != nil {
		return fixedPoint{}
	}
	return fixedPoint{constant(digits), len(fraction)}
}

func (t translator) decimalVariable(e ast.Expr) fixedPoint {
	wide := read(t, e, (*column.Buffer).Unscaled, sdk.TypeDecimal)
	if wide == nil {
		return fixedPoint{}
	}
	return fixedPoint{scale: t.variables[t.inputs[e.AsIdent()]].Type.Scale, digits: func(r *Row) int64 {
		n := wide(r)
		low := int64(n.LowBits())
		r.require(n.HighBits() == low>>63)
		return low
	}}
}

func calculate(operator string, a, b fixedPoint) fixedPoint {
	if operator == operators.Multiply {
		return fixedPoint{partial(a.digits, b.digits, multiply), a.scale + b.scale}
	}
	a, b = align(a, b)
	return fixedPoint{partial(a.digits, b.digits, exactOperators[operator]), a.scale}
}

func align(a, b fixedPoint) (_, _ fixedPoint) { return a.widen(b.scale), b.widen(a.scale) }

func (f fixedPoint) widen(scale int) fixedPoint {
	const mostDigits = 18
	switch more := scale - f.scale; {
	case more <= 0:
		return f
	case more <= mostDigits:
		return fixedPoint{partial(f.digits, constant(powerOfTen(more).Int64()), multiply), scale}
	}
	return fixedPoint{}
}

func multiply(a, b int64) (int64, bool) { return a * b, math.Abs(float64(a)*float64(b)) < 1<<62 }

var exactOperators = map[string]func(a, b int64) (int64, bool){
	operators.Add:      func(a, b int64) (int64, bool) { return a + b, (a+b > a) == (b > 0) },
	operators.Subtract: func(a, b int64) (int64, bool) { return a - b, (a-b < a) == (b > 0) },
	operators.Divide:   func(a, b int64) (int64, bool) { return a / max(b, 1), b > 0 },
	operators.Modulo:   func(a, b int64) (int64, bool) { return a % max(b, 1), b > 0 },
}

var floatOperators = map[string]func(a, b float64) float64{
	operators.Add:      func(a, b float64) float64 { return a + b },
	operators.Subtract: func(a, b float64) float64 { return a - b },
	operators.Multiply: func(a, b float64) float64 { return a * b },
	operators.Divide:   func(a, b float64) float64 { return a / b },
}

func (t translator) float(e ast.Expr) term[float64] {
	if v, ok := e.AsLiteral().(types.Double); ok {
		return constant(float64(v))
	}
	switch name, args := call(e); {
	case t.has(e, types.IntType):
		return unary(t.exact(e).digits, func(n int64) float64 { return float64(n) })
	case name == "double":
		return t.float(args[0])
	case floatOperators[name] != nil && t.has(e, types.DoubleType):
		return binary(t.float(args[0]), t.float(args[1]), floatOperators[name])
	}
	return t.readFloat(e)
}
