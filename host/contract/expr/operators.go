package expr

import (
	"fmt"
	"math"
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/decls"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/traits"
)

func decimalFunctions() []cel.EnvOption {
	return append(slices.Concat(conversions(), comparisons()),
		cel.Function("decimal", cel.Overload("decimal_to_decimal", []*cel.Type{decimalType}, decimalType, cel.UnaryBinding(toDecimal))),
		cel.Function("@decimal_in", cel.Overload(decimalIn, []*cel.Type{cel.DynType, cel.ListType(cel.DynType)}, cel.BoolType, cel.BinaryBinding(inList))),
		cel.Function(operators.Negate, cel.Overload("negate_decimal", []*cel.Type{decimalType}, decimalType)),
		cel.Function("round", cel.Overload("round_decimal", []*cel.Type{decimalType, cel.IntType}, decimalType, cel.BinaryBinding(round))),
		arithmetic(operators.Add, decimal.Add),
		arithmetic(operators.Subtract, decimal.Subtract),
		arithmetic(operators.Multiply, decimal.Multiply),
		arithmetic(operators.Divide, decimal.Divide),
	)
}

// decimalIn replaces CEL's "in", which looks constants up in a set that no decimal is in.
const decimalIn = "decimal_in_list"

func inList(v, list Val) Val {
	for it := list.(traits.Lister).Iterator(); it.HasNext() == types.True; {
		if element := it.Next(); v.Equal(element) == types.True || element.Equal(v) == types.True {
			return types.True
		}
	}
	return types.False
}

func conversions() (out []cel.EnvOption) {
	for _, t := range []*cel.Type{cel.IntType, cel.DoubleType, cel.StringType} {
		name, back := t.TypeName(), func(v Val) Val { return v.ConvertToType(t) }
		out = append(out,
			cel.Function("decimal", cel.Overload(name+"_to_decimal", []*cel.Type{t}, decimalType, cel.UnaryBinding(toDecimal))),
			cel.Function(name, cel.Overload("decimal_to_"+name, []*cel.Type{decimalType}, t, cel.UnaryBinding(back))))
	}
	return out
}

// anyOperands begins the overloads that compare whatever they meet, decimals included.
const anyOperands = "any"

func comparisons() (out []cel.EnvOption) {
	for _, name := range []string{operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals} {
		compare, unknown := accepts[name].compare, []*cel.Type{cel.DynType, cel.DynType}
		out = append(out,
			operator(name, cel.BoolType, compare),
			cel.Function("@any"+name, cel.Overload(anyOperands+name, unknown, cel.BoolType, cel.BinaryBinding(compare))))
	}
	return out
}

func (want signs) compare(left, right Val) Val {
	if isNaN(left) || isNaN(right) {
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

// order asks the decimal, since CEL's numbers know none.
func order(left, right Val) Val {
	if d, ok := right.(decimal); ok && (left.Type() == types.IntType || left.Type() == types.DoubleType) {
		return -d.Compare(left).(types.Int)
	}
	if c, ok := left.(traits.Comparer); ok {
		return c.Compare(right)
	}
	return types.NoSuchOverloadErr()
}

func arithmetic(name string, op func(decimal, Val) Val) cel.EnvOption {
	return operator(name, decimalType, func(left, right Val) Val {
		return withDecimal(left, func(d decimal) Val { return op(d, right) })
	})
}

var operands = [][]*cel.Type{
	{decimalType, decimalType}, {decimalType, cel.IntType}, {decimalType, cel.DoubleType},
	{cel.IntType, decimalType}, {cel.DoubleType, decimalType},
}

// operator declares an operator between a decimal and any number. CEL's operators
// take no further bindings and ask only their left operand, which fails for 2 * price.
// But calls are bound by overload id, so a hidden function supplies the bindings.
func operator(name string, result *cel.Type, op func(left, right Val) Val) cel.EnvOption {
	binding := cel.BinaryBinding(op)
	var declared, bound []cel.FunctionOpt
	for _, args := range operands {
		id := fmt.Sprint(args[0], name, args[1])
		declared, bound = append(declared, cel.Overload(id, args, result)), append(bound, cel.Overload(id, args, result, binding))
	}
	return func(env *cel.Env) (*cel.Env, error) {
		env, err := cel.Function(name, declared...)(env)
		if err != nil {
			return nil, err
		}
		return cel.Function("@decimal"+name, append(bound, decls.DisableTypeGuards(true))...)(env)
	}
}
