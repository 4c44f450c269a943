package expr

import (
	"cmp"
	"iter"
	"maps"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
)

// Program is a checked expression, for any number of goroutines.
type Program struct {
	program   cel.Program
	guarded   cel.Program // fails with ErrNull at a null operand
	conjuncts []*Program  // a, b and c of a && b && c
	inputs    map[string]int
	direct    term[bool]
}

// Inputs are the numbers of the variables that p names.
func (p *Program) Inputs() iter.Seq[int] { return maps.Values(p.inputs) }

func newProgram(env *cel.Env, tree *ast.AST, inputs map[string]int) (*Program, error) {
	program, err := limitedProgram(env, tree, costLimit)
	guarded, guardErr := limitedProgram(env, withGuards(tree), 10*costLimit) // guards count as steps
	return &Program{program: program, guarded: guarded, inputs: inputs}, cmp.Or(err, guardErr)
}

func limitedProgram(env *cel.Env, tree *ast.AST, steps uint64) (cel.Program, error) {
	options := []cel.ProgramOption{cel.EvalOptions(cel.OptOptimize)}
	if multipliesWork(tree) { // counting is slow, so only where it can matter
		options = append(options, cel.CostLimit(steps))
	}
	return env.PlanProgram(tree, options...)
}

// split plans the conjuncts, if tree is a conjunction.
func (p *Program) split(env *cel.Env, tree *ast.AST) error {
	for _, e := range conjuncts(tree.Expr()) {
		subtree := ast.NewCheckedAST(ast.NewAST(e, tree.SourceInfo()), tree.TypeMap(), tree.ReferenceMap())
		part, err := newProgram(env, subtree, p.inputs)
		if err != nil {
			return err
		}
		p.conjuncts = append(p.conjuncts, part)
	}
	return nil
}

func conjuncts(e ast.Expr) (all []ast.Expr) {
	if e.AsCall().FunctionName() != operators.LogicalAnd {
		return nil
	}
	for _, side := range e.AsCall().Args() {
		if inner := conjuncts(side); inner != nil {
			all = append(all, inner...)
		} else {
			all = append(all, side)
		}
	}
	return all
}
