package expr

import (
	"slices"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/sdk"
)

// Row lets common conditions run directly on columns, without allocating. Whatever is
// unusual (a null operand, NaN, an overflow) is left to CEL, and so is every error.
type Row struct {
	Variables []Variable
	index     int
	undecided bool
}

// Variable is a column, which has no value in the row while *Err is set.
type Variable struct {
	Buffer *column.Buffer
	Err    *error
}

// Test evaluates a condition on the values at index. Unless it is decided, ask an Evaluator.
func (r *Row) Test(p *Program, index int) (holds, decided bool) {
	if p.direct == nil {
		return false, false
	}
	r.index, r.undecided = index, false
	holds = p.direct(r)
	return holds, !r.undecided
}

func (r *Row) require(ok bool) { r.undecided = r.undecided || !ok }

// term is a part of an expression. It is nil if only CEL can evaluate that part.
type term[T any] func(*Row) T

func constant[T any](v T) term[T] { return func(*Row) T { return v } }

func unary[A, T any](a term[A], f func(A) T) term[T] {
	if a == nil {
		return nil
	}
	return func(r *Row) T { return f(a(r)) }
}

func binary[A, T any](a, b term[A], f func(A, A) T) term[T] {
	if a == nil || b == nil {
		return nil
	}
	return func(r *Row) T { return f(a(r), b(r)) }
}

// partial is binary for an operation that may have no result.
func partial[A, T any](a, b term[A], f func(A, A) (T, bool)) term[T] {
	if a == nil || b == nil || f == nil {
		return nil
	}
	return func(r *Row) T {
		v, ok := f(a(r), b(r))
		r.require(ok)
		return v
	}
}

// translator turns a checked expression into terms.
type translator struct {
	tree      *ast.AST
	variables []sdk.Column
	inputs    map[string]int
}

// variable finds a variable that has one of the kinds.
func (t translator) variable(e ast.Expr, kinds ...sdk.TypeKind) (int, bool) {
	i, ok := t.inputs[e.AsIdent()]
	return i, ok && e.Kind() == ast.IdentKind && slices.Contains(kinds, t.variables[i].Type.Kind)
}

// operand returns variable i, or nil if only CEL can decide.
func (r *Row) operand(i int) *column.Buffer {
	if v := r.Variables[i]; *v.Err == nil && !v.Buffer.IsNull(r.index) {
		return v.Buffer
	}
	r.undecided = true
	return nil
}

// read is the term of a variable that has one of the kinds.
func read[T any](t translator, e ast.Expr, get func(*column.Buffer, int) T, kinds ...sdk.TypeKind) term[T] {
	i, ok := t.variable(e, kinds...)
	if !ok {
		return nil
	}
	return func(r *Row) (none T) {
		if b := r.operand(i); b != nil {
			return get(b, r.index)
		}
		return none
	}
}

// call takes x.f(y) as f(x, y). The name is empty if e is no call.
func call(e ast.Expr) (name string, args []ast.Expr) {
	c := e.AsCall()
	if c.IsMemberFunction() {
		args = append(args, c.Target())
	}
	return c.FunctionName(), append(args, c.Args()...)
}

func (t translator) condition(e ast.Expr) term[bool] {
	if v, ok := e.AsLiteral().(types.Bool); ok {
		return constant(bool(v))
	}
	switch name, args := call(e); name {
	case operators.LogicalAnd, operators.LogicalOr:
		return shortCircuit(name == operators.LogicalOr, t.condition(args[0]), t.condition(args[1]))
	case operators.LogicalNot:
		return not(t.condition(args[0]))
	case operators.Equals:
		return t.equal(args[0], args[1])
	case operators.NotEquals:
		return not(t.equal(args[0], args[1]))
	case operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		return t.compare(args[0], args[1], accepts[name])
	case operators.In:
		return t.member(args[0], args[1])
	case "contains", "startsWith", "endsWith":
		return binary(t.text(args[0]), t.text(args[1]), textTests[name])
	case "matches":
		return t.matches(args[0], args[1])
	}
	return read(t, e, func(b *column.Buffer, i int) bool { return b.Raw(i)[0] != 0 }, sdk.TypeBool)
}

func not(a term[bool]) term[bool] { return unary(a, func(v bool) bool { return !v }) }

func shortCircuit(decisive bool, a, b term[bool]) term[bool] {
	if a == nil || b == nil {
		return nil
	}
	return func(r *Row) bool {
		if a(r) == decisive {
			return decisive
		}
		return b(r)
	}
}
