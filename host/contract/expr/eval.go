package expr

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/interpreter"
)

// Val is a value of CEL.
type Val = ref.Val

// Program is a checked expression, for any number of goroutines.
type Program struct {
	program cel.Program
	inputs  map[string]int
	direct  term[bool]
}

// Inputs are the numbers of the variables that p names.
func (p *Program) Inputs() iter.Seq[int] { return maps.Values(p.inputs) }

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
	null    string
}

// NewEvaluator takes variables from lookUp, which returns nil for one without a value.
func NewEvaluator(lookUp func(i int) Val) *Evaluator {
	return &Evaluator{lookUp: lookUp, cache: map[int]Val{}}
}

// Test evaluates a condition.
func (e *Evaluator) Test(p *Program) (bool, error) {
	result, err := e.Eval(p)
	if holds, ok := result.(types.Bool); ok || err != nil {
		return bool(holds), err
	}
	return false, fmt.Errorf("the result is %s, not a bool", result.Type().TypeName())
}

// Eval evaluates an expression.
func (e *Evaluator) Eval(p *Program) (Val, error) {
	e.inputs, e.unknown, e.null = p.inputs, false, ""
	defer clear(e.cache)
	result, _, err := p.program.Eval((*activation)(e))
	if err != nil {
		return nil, e.explain(err)
	}
	return result, nil
}

func (e *Evaluator) explain(err error) error {
	if _, ok := errors.AsType[interpreter.EvalCancelledError](err); ok {
		return ErrCost
	}
	if e.unknown {
		return ErrUnknown
	}
	// CEL has no error of its own for null.
	if text := strings.ToLower(err.Error()); e.null != "" && (strings.Contains(text, "no such") || strings.Contains(text, "null")) {
		return fmt.Errorf("%w: test for %s == null first", ErrNull, e.null)
	}
	if strings.Contains(err.Error(), "no such") && slices.ContainsFunc(slices.Collect(maps.Values(e.cache)), hasNull) {
		return fmt.Errorf("%w: test fields and elements for null first", ErrNull)
	}
	return err
}

// hasNull looks into lists and structs, but not into objects of JSON, where a
// value of another type is as likely a cause.
func hasNull(v Val) bool {
	if _, json := v.(*object); json {
		return false
	}
	switch members := v.Value().(type) {
	case []Val:
		return slices.ContainsFunc(members, hasNull)
	case map[Val]Val:
		return slices.ContainsFunc(slices.Collect(maps.Values(members)), hasNull)
	}
	return v.Type() == types.NullType
}

type activation Evaluator

func (*activation) Parent() interpreter.Activation { return nil }

func (a *activation) ResolveName(name string) (any, bool) {
	i, ok := a.inputs[name]
	if !ok {
		return nil, false
	}
	v := a.variable(i)
	if _, null := v.(types.Null); null {
		a.null = name
	}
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
