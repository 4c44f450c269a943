package expr

import (
	"fmt"
	"math"
	"math/big"
	"reflect"
	"regexp"
	"strconv"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
)

// decimal is the exact number that CEL lacks: with doubles, 0.10 + 0.20 is not 0.30.
type decimal struct{ r *big.Rat }

var decimalType = cel.OpaqueType("decimal").WithTraits(traits.AdderType | traits.SubtractorType |
	traits.MultiplierType | traits.DividerType | traits.NegatorType | traits.ComparerType)

const maxScale = 38

func powerOfTen(n int) *big.Int { return decimal128.GetScaleMultiplier(n).BigInt() }

// String gives an endless fraction more digits than any decimal column takes.
func (d decimal) String() string {
	digits, exact := d.r.FloatPrec()
	if !exact {
		digits = 4 * maxScale
	}
	return d.r.FloatString(digits)
}

func (d decimal) Type() ref.Type    { return decimalType }
func (d decimal) Value() any        { return d.r }
func (d decimal) IsZeroValue() bool { return d.r.Sign() == 0 }

func (d decimal) ConvertToNative(t reflect.Type) (any, error) {
	return nil, fmt.Errorf("a decimal is no %s", t)
}

func (d decimal) ConvertToType(t ref.Type) Val {
	switch t {
	case types.StringType:
		return types.String(d.String())
	case types.DoubleType:
		return double(d.String())
	case types.IntType:
		return types.String(new(big.Int).Quo(d.r.Num(), d.r.Denom()).String()).ConvertToType(t)
	case types.TypeType:
		return decimalType
	}
	return types.NoSuchOverloadErr()
}

func (d decimal) Negate() Val        { return decimal{new(big.Rat).Neg(d.r)} }
func (d decimal) Add(v Val) Val      { return d.apply((*big.Rat).Add, v) }
func (d decimal) Subtract(v Val) Val { return d.apply((*big.Rat).Sub, v) }
func (d decimal) Multiply(v Val) Val { return d.apply((*big.Rat).Mul, v) }
func (d decimal) Equal(v Val) Val    { return types.Bool(d.Compare(v) == types.IntZero) }

func (d decimal) Divide(v Val) Val {
	if other, ok := toDecimal(v).(decimal); ok && other.r.Sign() == 0 {
		return types.NewErr("division by zero")
	}
	return d.apply((*big.Rat).Quo, v)
}

func (d decimal) Compare(v Val) Val {
	if f, ok := v.(types.Double); ok && math.IsInf(float64(f), 0) {
		return types.Double(0).Compare(f)
	}
	return withDecimal(v, func(other decimal) Val { return types.Int(d.r.Cmp(other.r)) })
}

func (d decimal) apply(op func(z, x, y *big.Rat) *big.Rat, v Val) Val {
	return withDecimal(v, func(other decimal) Val { return decimal{op(new(big.Rat), d.r, other.r)} })
}

func withDecimal(v Val, f func(decimal) Val) Val {
	v = toDecimal(v)
	if d, ok := v.(decimal); ok {
		return f(d)
	}
	return v
}

func toDecimal(v Val) Val {
	switch v := v.(type) {
	case decimal:
		return v
	case types.Int:
		return decimal{new(big.Rat).SetInt64(int64(v))}
	case types.Uint:
		return decimal{new(big.Rat).SetUint64(uint64(v))}
	case types.Double:
		return parseDecimal(strconv.FormatFloat(float64(v), 'g', -1, 64))
	case types.String:
		return parseDecimal(string(v))
	}
	return types.MaybeNoSuchOverloadErr(v)
}

var decimalText = regexp.MustCompile(`^[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d{1,3})?$`)

func parseDecimal(text string) Val {
	if len(text) > 200 || !decimalText.MatchString(text) {
		return types.NewErr("%.40q is no decimal", text)
	}
	r, _ := new(big.Rat).SetString(text)
	return decimal{r}
}

func abs(v Val) Val { return decimal{new(big.Rat).Abs(v.(decimal).r)} }

// round rounds halves away from zero.
func round(v, places Val) Val {
	n := places.(types.Int)
	if n < 0 || n > maxScale {
		return types.NewErr("round takes 0 to %d places", maxScale)
	}
	return withDecimal(v, func(d decimal) Val { return parseDecimal(d.r.FloatString(int(n))) })
}
