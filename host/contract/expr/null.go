package expr

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/parser"
)

// CEL reports a null operand as it does a wrong type or a missing key. To tell them
// apart, an expression that has failed is repeated with these guards around its operands.
const (
	notNull       = "@notNull"
	noNullElement = "@noNullElement"
)

// blameNull returns an ErrNull if a null is why p has just failed with err, and otherwise err.
func (e *Evaluator) blameNull(p *Program, err error) error {
	if _, _, cause := p.nullGuarded.Eval((*activation)(e)); errors.Is(cause, ErrNull) {
		return cause
	}
	// No guard can tell, since only some of format's clauses refuse a null.
	if text := err.Error(); strings.HasPrefix(text, "error during formatting") && strings.HasSuffix(text, "null_type") {
		return fmt.Errorf("%w: test the arguments of format for null first", ErrNull)
	}
	return err
}

func nullGuardFunction(name string, fails func(Val) bool) cel.EnvOption {
	return guardFunction(name, func(v, advice Val) Val {
		if fails(v) {
			return types.NewErr("%w: %s", ErrNull, advice)
		}
		return v
	})
}

func isNull(v Val) bool { return v.Type() == types.NullType }

func hasNullElement(v Val) bool {
	list, ok := v.(traits.Lister)
	return isNull(v) || ok && exists(list, isNull)
}

func nullGuards(tree *ast.AST, e ast.Expr) (guards []guard) {
	for _, operand := range strictOperands(e) {
		guards = append(guards, nullGuard(tree, e, operand))
	}
	return guards
}

func nullGuard(tree *ast.AST, e, operand ast.Expr) guard {
	if slices.Contains([]string{"join", "math.@min", "math.@max", "optional.unwrap", "unwrapOpt"}, e.AsCall().FunctionName()) {
		return guard{operand, noNullElement, "test each value for null first"}
	}
	if text, err := parser.Unparse(operand, tree.SourceInfo()); err == nil && !strings.ContainsAny(text, "@ ") {
		return guard{operand, notNull, "test for " + text + " == null first"}
	}
	return guard{operand, notNull, "test each operand for null first"}
}

// strictOperands are the parts of e that cannot be null.
func strictOperands(e ast.Expr) []ast.Expr {
	switch {
	case e.Kind() == ast.CallKind:
		return strictArguments(operation(e))
	case e.Kind() == ast.ComprehensionKind:
		return []ast.Expr{e.AsComprehension().IterRange()}
	case e.Kind() == ast.SelectKind && !e.AsSelect().IsTestOnly():
		return []ast.Expr{e.AsSelect().Operand()}
	}
	return nil
}

func strictArguments(name string, args []ast.Expr) []ast.Expr {
	switch name {
	case operators.Equals, operators.NotEquals, operators.OptSelect, "dyn", "type", "optional.of", "optional.ofNonZeroValue":
		return nil
	case operators.Conditional, "orValue":
		return args[:1]
	case operators.In, operators.OptIndex:
		return args[1:]
	}
	return args
}
