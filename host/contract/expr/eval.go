package expr

import (
	"errors"
	"fmt"
	"strings"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/interpreter"
)

// Val is a value of CEL.
type Val = ref.Val

var (
	// ErrUnknown says that the result depends on a variable that has no value.
	ErrUnknown = errors.New("it depends on a value that the record does not have")
	// ErrNull says that an operation met a null.
	ErrNull = errors.New("null cannot be calculated with")
	// ErrCost says that an evaluation was cut short.
	ErrCost = fmt.Errorf("it takes more than %d steps", costLimit)
)

// Evaluator runs programs, for one goroutine.
type Evaluator struct {
	lookUp  func(i int) Val
	inputs  map[string]int
	cache   map[int]Val
	unknown bool
}

// NewEvaluator takes variables from lookUp, which returns nil for one without a value.
func NewEvaluator(lookUp func(i int) Val) *Evaluator {
	return &Evaluator{lookUp: lookUp, cache: map[int]Val{}}
}

// Test evaluates a condition.
func (e *Evaluator) Test(p *Program) (bool, error) {
	result, err := e.Eval(p)
	if errors.Is(err, ErrUnknown) {
		return false, p.testParts(e.Test)
	}
	return truth(result, err)
}

func truth(result Val, err error) (bool, error) {
	if holds, ok := result.(types.Bool); ok || err != nil {
		return bool(holds), err
	}
	return false, fmt.Errorf("the result is %s, not a bool", result.Type().TypeName())
}

// Match is Test for a condition that often fails. It saves looking for an ErrNull.
func (e *Evaluator) Match(p *Program) (bool, error) {
	result, err := e.run(p, false)
	return result == types.True, err
}

// Eval evaluates an expression.
func (e *Evaluator) Eval(p *Program) (Val, error) { return e.run(p, true) }

func (e *Evaluator) run(p *Program, findNull bool) (Val, error) {
	e.inputs, e.unknown = p.inputs, false
	defer clear(e.cache)
	result, _, err := p.program.Eval((*activation)(e))
	switch {
	case err == nil:
		return result, nil
	case cutShort(err):
		return nil, ErrCost
	case e.unknown:
		return nil, ErrUnknown
	case findNull:
		return nil, adviseOnTypes(e.blameNull(p, err))
	}
	return nil, err
}

func cutShort(err error) bool {
	_, cut := errors.AsType[interpreter.EvalCancelledError](err)
	return cut
}

func adviseOnTypes(err error) error {
	switch text := err.Error(); {
	case strings.HasPrefix(text, "no such overload"):
		return fmt.Errorf("an operand has the wrong type; convert it, as in double(j.x) * 2.0: %w", err)
	case strings.HasSuffix(text, "unhashable type types.Bytes"), strings.HasSuffix(text, "qualifier type: types.Bytes"):
		return errors.New("bytes cannot be a key or be looked up; convert them with string(x)")
	}
	return err
}

type activation Evaluator

func (*activation) Parent() interpreter.Activation { return nil }

func (a *activation) ResolveName(name string) (any, bool) {
	i, ok := a.inputs[name]
	if !ok {
		return nil, false
	}
	v := a.variable(i)
	a.unknown = a.unknown || v == nil
	return v, v != nil
}

// variable makes a value once, however often a loop names it.
func (a *activation) variable(i int) Val {
	v, ok := a.cache[i]
	if !ok {
		v = a.lookUp(i)
		a.cache[i] = v
	}
	return v
}
