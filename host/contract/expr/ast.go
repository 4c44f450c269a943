package expr

import (
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// anyNull is a null of every type. CEL's wrapper types would leave out lists, and
// conditions such as "ok ? 1 : null".
const anyNull = "@null"

func nullConstant() cel.EnvOption { return cel.Constant(anyNull, cel.DynType, types.NullValue) }

func check(env *cel.Env, text string) (*cel.Ast, *cel.Issues) {
	parsed, issues := env.Parse(text)
	if issues.Err() != nil {
		return nil, issues
	}
	ast.PostOrderVisit(parsed.NativeRep().Expr(), ast.NewExprVisitor(widenNull))
	checked, issues := env.Check(parsed)
	if issues.Err() == nil {
		tree := checked.NativeRep()
		ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) { askTheDecimal(tree, e) }))
	}
	return checked, issues
}

func widenNull(e ast.Expr) {
	if _, null := e.AsLiteral().(types.Null); null {
		e.SetKindCase(ast.NewExprFactory().NewIdent(e.ID(), anyNull))
	}
}

// askTheDecimal keeps an operator from asking a left operand that knows nothing of
// the decimal on its right.
func askTheDecimal(tree *ast.AST, e ast.Expr) {
	name, args := e.AsCall().FunctionName(), e.AsCall().Args()
	if len(args) != 2 || args[0].AsIdent() == anyNull || args[1].AsIdent() == anyNull {
		return
	}
	left, right, ids := tree.GetType(args[0].ID()), tree.GetType(args[1].ID()), tree.GetOverloadIDs(e.ID())
	switch {
	case mayMissDecimal(name, left, right):
		e.SetKindCase(ast.NewExprFactory().NewCall(e.ID(), anyOperands+name, args...))
		if name != operators.In || args[1].Kind() != ast.ListKind {
			return // CEL counts steps by the overload, so that stays
		}
		tree.SetReference(e.ID(), ast.NewFunctionReference()) // or it would make a set, which no decimal is in
	case right.IsExactType(decimalType) && len(ids) > 1 && strings.HasSuffix(ids[0], name+"decimal"):
		tree.SetReference(e.ID(), ast.NewFunctionReference(ids[0]))
	}
}

// mayMissDecimal reports whether CEL's own comparison could be wrong for these types.
func mayMissDecimal(name string, left, right *types.Type) bool {
	switch name {
	case operators.In:
		return mayHoldDecimal(right) || mayHoldDecimal(left) && !right.IsExactType(types.NewListType(types.StringType))
	case operators.Equals, operators.NotEquals:
		container := right.Kind() == types.ListKind || right.Kind() == types.MapKind // CEL passes over a number out of range in one
		return mayHoldDecimal(right) && !left.IsExactType(decimalType) || mayHoldDecimal(left) && container
	}
	return slices.Contains(orderings, name) && right.IsExactType(types.DynType)
}

func mayHoldDecimal(t *types.Type) bool {
	return t.IsExactType(decimalType) || t.Kind() == types.DynKind || t.Kind() == types.StructKind ||
		slices.ContainsFunc(t.Parameters(), mayHoldDecimal)
}

// multipliesWork reports whether an expression can do more than pass over its
// inputs a fixed number of times.
func multipliesWork(tree *ast.AST) (found bool) {
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		name := e.AsCall().FunctionName()
		found = found || e.Kind() == ast.ComprehensionKind || name == "replace" || name == "join"
	}))
	return found
}
