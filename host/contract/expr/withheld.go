package expr

import (
	"errors"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/traits"

	"github.com/twg-io/twg/host/contract/value"
)

// withheld is a value that exists and is not null, but for which a placeholder was sent.
type withheld struct{ Val }

// Withheld marks v as a placeholder. Only NeedsWithheld may meet the result.
func Withheld(v value.Value) Val { return withheld{Of(v)} }

// NeedsWithheld reports that a withheld value may decide whether a condition is true.
func (e *Evaluator) NeedsWithheld(p *Program) bool {
	defer clear(e.cache)
	e.inputs = p.inputs
	_, err := e.testWithheld(p)
	return errors.Is(err, ErrUnknown)
}

func (e *Evaluator) testWithheld(p *Program) (bool, error) {
	result, _, err := p.withheldGuarded.Eval((*activation)(e))
	if cutShort(err) || types.IsUnknown(result) {
		return false, p.testParts(e.testWithheld)
	}
	return truth(result, err)
}

// These guards turn what is withheld into CEL's unknown, which spreads through
// all operations except those that their other operands decide.
const (
	needsOutline  = "@needsOutline"  // the operand itself, but not its members
	needsElements = "@needsElements" // what the operator in looks at: of a map, only the keys
	needsContent  = "@needsContent"  // all of it, unless it is compared with the placeholder
)

func outline(v, _ Val) Val {
	if _, ok := unwrapped(v).(withheld); ok {
		return types.NewUnknown(0, nil)
	}
	return v
}

func elements(v, text Val) Val {
	if _, ok := v.(traits.Mapper); ok {
		return v
	}
	return content(v, text)
}

func content(v, comparedWith Val) Val {
	if w, ok := v.(withheld); ok && w.Equal(comparedWith) == types.True {
		return comparedWith
	}
	if holdsWithheld(v) {
		return types.NewUnknown(0, nil)
	}
	return v
}

func holdsWithheld(v Val) bool {
	switch v := unwrapped(v).(type) {
	case withheld:
		return true
	case traits.Lister:
		return exists(v, holdsWithheld)
	case traits.Mapper:
		return exists(v, func(key Val) bool { return holdsWithheld(v.Get(key)) })
	}
	return false
}

func unwrapped(v Val) Val {
	if o, ok := v.(*types.Optional); ok && o.HasValue() {
		return unwrapped(o.GetValue())
	}
	return v
}

func withheldGuards(_ *ast.AST, e ast.Expr) (guards []guard) {
	switch e.Kind() {
	case ast.SelectKind:
		return guardEach(needsOutline, e.AsSelect().Operand())
	case ast.ComprehensionKind:
		return guardEach(needsOutline, e.AsComprehension().IterRange())
	case ast.MapKind:
		for _, entry := range e.AsMap().Entries() {
			guards = append(guards, guard{entry.AsMapEntry().Key(), needsOutline, ""})
		}
		return guards
	}
	return argumentGuards(operation(e))
}

func argumentGuards(name string, args []ast.Expr) []guard {
	switch name {
	case operators.Conditional, "dyn", "optional.of", "hasValue", "value", "or", "orValue":
		return nil
	case operators.Equals, operators.NotEquals:
		return equalityGuards(args[0], args[1])
	case operators.In:
		return []guard{{args[0], needsContent, ""}, {args[1], needsElements, ""}}
	case "join", "format", "math.@min", "math.@max":
		return guardEach(needsContent, args...)
	}
	return guardEach(needsOutline, args...)
}

func equalityGuards(a, b ast.Expr) []guard {
	if a.AsIdent() == anyNull || b.AsIdent() == anyNull {
		return nil
	}
	textA, _ := a.AsLiteral().(types.String)
	textB, _ := b.AsLiteral().(types.String)
	return []guard{{a, needsContent, string(textB)}, {b, needsContent, string(textA)}}
}

func guardEach(function string, operands ...ast.Expr) (guards []guard) {
	for _, operand := range operands {
		guards = append(guards, guard{operand, function, ""})
	}
	return guards
}
