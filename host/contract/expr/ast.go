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

// askTheDecimal keeps an operator from asking a left operand of unknown type, which
// knows nothing of the decimal on its right.
func askTheDecimal(tree *ast.AST, e ast.Expr) {
	name, args := e.AsCall().FunctionName(), e.AsCall().Args()
	if name == operators.In && seeksDecimal(tree.GetType(args[0].ID()), tree.GetType(args[1].ID())) {
		tree.SetReference(e.ID(), ast.NewFunctionReference(decimalIn))
	}
	if len(args) == 2 && tree.GetType(args[1].ID()).IsExactType(types.DynType) {
		allowForDecimal(tree, e)
	}
	if len(args) != 2 || !tree.GetType(args[1].ID()).IsExactType(decimalType) {
		return
	}
	if name == operators.Equals || name == operators.NotEquals {
		slices.Reverse(args)
	} else if ids := tree.GetOverloadIDs(e.ID()); len(ids) > 1 && strings.HasSuffix(ids[0], name+"decimal") {
		tree.SetReference(e.ID(), ast.NewFunctionReference(ids[0]))
	}
}

// allowForDecimal orders with a right operand of unknown type, which is a decimal
// if it is a long number. No integer or double equals such a one.
func allowForDecimal(tree *ast.AST, e ast.Expr) {
	name := e.AsCall().FunctionName()
	if _, compares := accepts[name]; compares && name != operators.Equals {
		tree.SetReference(e.ID(), ast.NewFunctionReference(anyOperands+name))
	}
}

func seeksDecimal(v, in *types.Type) bool {
	return in.Kind() == types.ListKind && (v.IsExactType(decimalType) || in.Parameters()[0].IsExactType(decimalType))
}

// multipliesWork reports whether an expression can do more than pass over its
// inputs a fixed number of times.
func multipliesWork(checked *cel.Ast) (found bool) {
	ast.PostOrderVisit(checked.NativeRep().Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		name := e.AsCall().FunctionName()
		found = found || e.Kind() == ast.ComprehensionKind || name == "replace" || name == "join"
	}))
	return found
}
