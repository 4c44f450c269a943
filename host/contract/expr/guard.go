package expr

import (
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/types"
)

// guard is a call of function with operand and text, to take the operand's place.
type guard struct {
	operand        ast.Expr
	function, text string
}

func guardFunction(name string, check func(operand, text Val) Val) cel.EnvOption {
	return cel.Function(name, cel.Overload(name, []*cel.Type{cel.DynType, cel.StringType}, cel.DynType), cel.SingletonBinaryBinding(check))
}

// guardedProgram plans a copy of checked with the guards that each node asks for.
func guardedProgram(env *cel.Env, checked *ast.AST, guardsOf func(*ast.AST, ast.Expr) []guard) (cel.Program, error) {
	tree := ast.Copy(checked)
	var guards []guard
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) { guards = append(guards, guardsOf(tree, e)...) }))
	const unused = 1 << 32 // by any part of the expression that tree comes from
	for i, g := range guards {
		if g.operand.Kind() != ast.LiteralKind {
			g.insert(tree, unused+2*int64(i))
		}
	}
	return limitedProgram(env, tree, 10*costLimit) // guards count as steps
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
	g.operand.SetKindCase(nodes.NewCall(old, g.function, moved, nodes.NewLiteral(id+1, types.String(g.text))))
	tree.SetReference(old, ast.NewFunctionReference(g.function))
}

// operation is call with the name as it was written.
func operation(e ast.Expr) (name string, args []ast.Expr) {
	name, args = call(e)
	return strings.TrimPrefix(name, anyOperands), args
}
