package expr

import (
	"fmt"
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/decls"
	"cel.dev/cel-go/common/operators"
)

func decimalFunctions() []cel.EnvOption {
	return append(slices.Concat(conversions(), comparisons()),
		cel.Function("decimal", cel.Overload("decimal_to_decimal", []*cel.Type{decimalType}, decimalType, cel.UnaryBinding(toDecimal))),
		cel.Function(operators.Negate, cel.Overload("negate_decimal", []*cel.Type{decimalType}, decimalType)),
		cel.Function("round", cel.Overload("round_decimal", []*cel.Type{decimalType, cel.IntType}, decimalType, cel.BinaryBinding(round))),
		cel.Function("math.abs", cel.Overload("math_abs_decimal", []*cel.Type{decimalType}, decimalType, cel.UnaryBinding(abs))),
		arithmetic(operators.Add, decimal.Add),
		arithmetic(operators.Subtract, decimal.Subtract),
		arithmetic(operators.Multiply, decimal.Multiply),
		arithmetic(operators.Divide, decimal.Divide),
	)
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
