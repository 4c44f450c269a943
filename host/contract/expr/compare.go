package expr

import (
	"math"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/traits"
)

// anyOperands begins the hidden functions that compare whatever they meet, decimals included.
const anyOperands = "@any"

var orderings = []string{operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals}

func comparisons() []cel.EnvOption {
	out := []cel.EnvOption{
		anyComparison(operators.Equals, func(a, b Val) Val { return types.Bool(equal(a, b)) }),
		anyComparison(operators.NotEquals, func(a, b Val) Val { return types.Bool(!equal(a, b)) }),
		anyComparison(operators.In, isIn),
	}
	for _, name := range orderings {
		compare := accepts[name].compare
		out = append(out, operator(name, cel.BoolType, compare), anyComparison(name, compare))
	}
	return out
}

func anyComparison(name string, op func(left, right Val) Val) cel.EnvOption {
	name = anyOperands + name
	return cel.Function(name, cel.Overload(name, []*cel.Type{cel.DynType, cel.DynType}, cel.BoolType), cel.SingletonBinaryBinding(op))
}

func (want signs) compare(left, right Val) Val {
	if isNaN(left) && isNumber(right) || isNumber(left) && isNaN(right) {
		return types.False
	}
	result := order(left, right)
	if sign, ok := result.(types.Int); ok {
		return types.Bool(want[1+sign])
	}
	return result
}

func isNaN(v Val) bool {
	f, ok := v.(types.Double)
	return ok && math.IsNaN(float64(f))
}

func isNumber(v Val) bool {
	switch v.(type) {
	case types.Int, types.Uint, types.Double, decimal:
		return true
	}
	return false
}

// order asks the decimal, since CEL's values know none.
func order(left, right Val) Val {
	if d, ok := right.(decimal); ok {
		result := d.Compare(left)
		if sign, ok := result.(types.Int); ok {
			return -sign
		}
		return result
	}
	if c, ok := left.(traits.Comparer); ok {
		return c.Compare(right)
	}
	return types.NoSuchOverloadErr()
}

// equal asks the decimals too, at any depth.
func equal(left, right Val) bool {
	switch r := right.(type) {
	case decimal:
		return r.Equal(left) == types.True
	case traits.Lister:
		l, ok := left.(traits.Lister)
		return ok && l.Size() == r.Size() && equalElements(l, r)
	case traits.Mapper:
		l, ok := left.(traits.Mapper)
		return ok && l.Size() == r.Size() && equalFields(l, r)
	case *types.Optional:
		if l, ok := left.(*types.Optional); ok && l.HasValue() && r.HasValue() {
			return equal(l.GetValue(), r.GetValue())
		}
	}
	return types.Equal(left, right) == types.True
}

func equalElements(left, right traits.Lister) bool {
	others := right.Iterator()
	return !exists(left, func(v Val) bool { return !equal(v, others.Next()) })
}

func equalFields(left, right traits.Mapper) bool {
	if o, ok := left.(*object); ok {
		left = o.whole() // whose iterator does not sort
	}
	return !exists(left, func(key Val) bool {
		other, found := right.Find(key)
		return !found || !equal(left.Get(key), other)
	})
}

func isIn(v, in Val) Val {
	switch in := in.(type) {
	case traits.Lister:
		return types.Bool(exists(in, func(element Val) bool { return equal(v, element) }))
	case traits.Container:
		return in.Contains(v)
	}
	return types.NoSuchOverloadErr()
}

func exists(in traits.Iterable, holds func(Val) bool) bool {
	for it := in.Iterator(); it.HasNext() == types.True; {
		if holds(it.Next()) {
			return true
		}
	}
	return false
}
