package expr

import (
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/host/contract/value"
)

// withheld is a value that exists and is not null, but for which a placeholder was sent.
type withheld struct{ Val }

// Withheld stands for a value that was not sent. Only MatchPartial may meet it.
func Withheld(placeholder string) Val { return withheld{types.String(placeholder)} }

// Partial is Of for an object with something Withheld in it. member converts its members.
func Partial(v value.Value, member func(value.Value) Val) Val {
	return &object{v: v, member: member, partial: true}
}

// MatchPartial is Match, with ErrUnknown only if a withheld value may decide.
func (e *Evaluator) MatchPartial(p *Program) (bool, error) {
	defer clear(e.cache)
	e.inputs = p.inputs
	return e.matchPartial(p)
}

func (e *Evaluator) matchPartial(p *Program) (bool, error) {
	result, _, err := p.withheldGuarded.Eval((*activation)(e))
	switch {
	case cutShort(err):
		return false, ErrCost
	case types.IsUnknown(result):
		return false, p.testParts(e.matchPartial)
	}
	return truth(result, err)
}

// These guards turn what is withheld into CEL's unknown, which spreads through
// all operations except those that their other operands decide.
const (
	needsOutline = "@needsOutline" // the operand itself, but not its members
	needsContent = "@needsContent" // all of it, unless it is compared with the placeholder
)

func outline(v, _ Val) Val {
	if _, ok := unwrapped(v).(withheld); ok {
		return types.NewUnknown(0, nil)
	}
	return v
}

func content(v, comparedWith Val) Val {
	if w, ok := v.(withheld); ok && w.Val == comparedWith {
		return comparedWith
	}
	if o, ok := unwrapped(v).(*object); ok && o.partial {
		return types.NewUnknown(0, nil)
	}
	return outline(v, nil)
}

func unwrapped(v Val) Val {
	if o, ok := v.(*types.Optional); ok && o.HasValue() {
		return unwrapped(o.GetValue())
	}
	return v
}

// withheldGuards keeps what is withheld out of new lists and maps, so no guard has to search one.
func withheldGuards(tree *ast.AST, e ast.Expr) (guards []guard) {
	switch kind := e.Kind(); {
	case kind == ast.SelectKind:
		return guardEach(needsOutline, e.AsSelect().Operand())
	case kind == ast.ComprehensionKind:
		return guardEach(needsOutline, e.AsComprehension().IterRange())
	case kind == ast.ListKind && !isLoopedOver(tree, e):
		return guardEach(needsContent, e.AsList().Elements()...)
	case kind == ast.MapKind:
		for _, entry := range e.AsMap().Entries() {
			guards = append(guards, guardEach(needsContent, entry.AsMapEntry().Key(), entry.AsMapEntry().Value())...)
		}
		return guards
	}
	return argumentGuards(operation(e))
}

func isLoopedOver(tree *ast.AST, list ast.Expr) (found bool) {
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		found = found || e.Kind() == ast.ComprehensionKind && e.AsComprehension().IterRange() == list
	}))
	return found
}

func argumentGuards(name string, args []ast.Expr) []guard {
	switch name {
	case operators.Conditional, "dyn", "optional.of", "hasValue", "value", "or", "orValue":
		return nil
	case operators.Equals, operators.NotEquals:
		return equalityGuards(args[0], args[1])
	case operators.In:
		return []guard{{args[0], needsContent, ""}, {args[1], needsOutline, ""}}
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
