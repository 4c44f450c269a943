package expr

import (
	"cmp"
	"fmt"
	"iter"
	"maps"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
)

// Program is a checked expression, for any number of goroutines.
type Program struct {
	program         cel.Program
	nullGuarded     cel.Program // fails with ErrNull at a null operand
	withheldGuarded cel.Program // is unknown where it needs a withheld value
	junction        string      // the operator, if it is && or ||
	parts           []*Program  // what that joins: a, b and c of a && b && c
	inputs          map[string]int
	direct          term[bool]
}

// Inputs are the numbers of the variables that p names.
func (p *Program) Inputs() iter.Seq[int] { return maps.Values(p.inputs) }

func newProgram(env *cel.Env, tree *ast.AST, inputs map[string]int) (*Program, error) {
	program, err := limitedProgram(env, tree, costLimit)
	nullGuarded, nullErr := guardedProgram(env, tree, nullGuards)
	withheldGuarded, withheldErr := guardedProgram(env, tree, withheldGuards)
	p := &Program{program: program, nullGuarded: nullGuarded, withheldGuarded: withheldGuarded, inputs: inputs}
	return p, cmp.Or(err, nullErr, withheldErr, p.split(env, tree))
}

// limitedProgram recovers as Eval does, since planning evaluates the constant parts.
func limitedProgram(env *cel.Env, tree *ast.AST, steps uint64) (_ cel.Program, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = adviseOnTypes(fmt.Errorf("internal error: %v", cause))
		}
	}()
	options := []cel.ProgramOption{cel.EvalOptions(cel.OptOptimize)}
	if multipliesWork(tree) { // counting is slow, so only where it can matter
		options = append(options, cel.CostLimit(steps))
	}
	return env.PlanProgram(tree, options...)
}
