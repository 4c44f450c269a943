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
	if _, _, cause := p.guarded.Eval((*activation)(e)); errors.Is(cause, ErrNull) {
		return cause
	}
	// No guard can tell, since only some of format's clauses refuse a null.
	if text := err.Error(); strings.HasPrefix(text, "error during formatting") && strings.HasSuffix(text, "null_type") {
		return fmt.Errorf("%w: test the arguments of format for null first", ErrNull)
	}
	return err
}

func guardFunction(name string, fails func(Val) bool) cel.EnvOption {
	return cel.Function(name, cel.Overload(name, []*cel.Type{cel.DynType, cel.StringType}, cel.DynType),
		cel.SingletonBinaryBinding(func(v, advice Val) Val {
			if fails(v) {
				return types.NewErr("%w: %s", ErrNull, advice)
			}
			return v
		}))
}

func isNull(v Val) bool { return v.Type() == types.NullType }

func hasNullElement(v Val) bool {
	list, ok := v.(traits.Lister)
	return isNull(v) || ok && exists(list, isNull)
}

// guard is a call of function, to be put around operand.
type guard struct {
	operand          ast.Expr
	function, advice string
}

func withGuards(checked *ast.AST) *ast.AST {
	tree := ast.Copy(checked)
	var guards []guard
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		for _, operand := range strictOperands(e) {
			if operand.Kind() != ast.LiteralKind {
				guards = append(guards, newGuard(tree, e, operand))
			}
		}
	}))
	const unused = 1 << 32 // by any part of the expression that tree comes from
	for i, g := range guards {
		g.insert(tree, unused+2*int64(i))
	}
	return tree
}

func newGuard(tree *ast.AST, e, operand ast.Expr) guard {
	if slices.Contains([]string{"join", "math.@min", "math.@max", "optional.unwrap", "unwrapOpt"}, e.AsCall().FunctionName()) {
		return guard{operand, noNullElement, "test each value for null first"}
	}
	if text, err := parser.Unparse(operand, tree.SourceInfo()); err == nil && !strings.ContainsAny(text, "@ ") {
		return guard{operand, notNull, "test for " + text + " == null first"}
	}
	return guard{operand, notNull, "test each operand for null first"}
}

// insert moves the operand to a new node. It uses the ids id and id+1.
func (g guard) insert(tree *ast.AST, id int64) {
	nodes, old := ast.NewExprFactory(), g.operand.ID()
	moved := nodes.NewUnspecifiedExpr(id)
	moved.SetKindCase(g.operand)
	tree.SetType(id, tree.GetType(old))
	if r, ok := tree.ReferenceMap()[old]; ok {
		tree.SetReference(id, r)
	}
	g.operand.SetKindCase(nodes.NewCall(old, g.function, moved, nodes.NewLiteral(id+1, types.String(g.advice))))
	tree.SetReference(old, ast.NewFunctionReference(g.function))
}

// strictOperands are the parts of e that cannot be null.
func strictOperands(e ast.Expr) []ast.Expr {
	switch {
	case e.Kind() == ast.CallKind:
		return strictArguments(e.AsCall())
	case e.Kind() == ast.ComprehensionKind:
		return []ast.Expr{e.AsComprehension().IterRange()}
	case e.Kind() == ast.SelectKind && !e.AsSelect().IsTestOnly():
		return []ast.Expr{e.AsSelect().Operand()}
	}
	return nil
}

func strictArguments(call ast.CallExpr) []ast.Expr {
	args := call.Args()
	if call.IsMemberFunction() {
		args = append([]ast.Expr{call.Target()}, args...)
	}
	switch strings.TrimPrefix(call.FunctionName(), anyOperands) {
	case operators.Equals, operators.NotEquals, operators.OptSelect, "dyn", "type", "optional.of", "optional.ofNonZeroValue":
		return nil
	case operators.Conditional, "orValue":
		return args[:1]
	case operators.In, operators.OptIndex:
		return args[1:]
	}
	return args
}
