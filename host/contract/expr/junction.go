package expr

import (
	"cmp"
	"errors"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
)

// split plans the parts that && or || joins in tree.
func (p *Program) split(env *cel.Env, tree *ast.AST) error {
	name := tree.Expr().AsCall().FunctionName()
	if name != operators.LogicalAnd && name != operators.LogicalOr {
		return nil
	}
	for _, e := range joinedBy(name, tree.Expr()) {
		part, err := newProgram(env, subtree(tree, e), p.inputs)
		if err != nil {
			return err
		}
		p.junction, p.parts = name, append(p.parts, part)
	}
	return nil
}

// subtree has only what concerns root, since guards copy all of a tree.
func subtree(tree *ast.AST, root ast.Expr) *ast.AST {
	part := ast.NewAST(root, nil)
	ast.PostOrderVisit(root, ast.NewExprVisitor(func(e ast.Expr) {
		part.SetType(e.ID(), tree.GetType(e.ID()))
		if r, ok := tree.ReferenceMap()[e.ID()]; ok {
			part.SetReference(e.ID(), r)
		}
	}))
	return part
}

func joinedBy(junction string, e ast.Expr) []ast.Expr {
	if name, sides := call(e); name == junction {
		return append(joinedBy(junction, sides[0]), joinedBy(junction, sides[1])...)
	}
	return []ast.Expr{e}
}

// testParts is for a condition that has met something unknown. It returns the failure
// of a part if that keeps p from being true in any case, and otherwise ErrUnknown.
func (p *Program) testParts(test func(*Program) (bool, error)) error {
	var failure error
	for _, part := range p.parts {
		switch _, err := test(part); {
		case !errors.Is(err, ErrUnknown):
			failure = cmp.Or(failure, err)
		case p.junction == operators.LogicalOr:
			return ErrUnknown
		}
	}
	return cmp.Or(failure, ErrUnknown)
}
