package expr

import (
	"cel.dev/cel-go/common/ast"

	"github.com/twg-io/twg/sdk"
)

// These specialize read for the commonest kinds. Calls of function values
// are much of what a rule costs.

func (t translator) readInt(e ast.Expr) term[int64] {
	i, ok := t.variable(e, sdk.TypeInt32, sdk.TypeInt64)
	if !ok {
		return nil
	}
	return func(r *Row) (v int64) {
		if b := r.operand(i); b != nil {
			v = b.Int(r.index)
		}
		return v
	}
}

func (t translator) readFloat(e ast.Expr) term[float64] {
	i, ok := t.variable(e, sdk.TypeFloat64)
	if !ok {
		return nil
	}
	return func(r *Row) (v float64) {
		if b := r.operand(i); b != nil {
			v = b.Float(r.index)
		}
		return v
	}
}

func (t translator) readText(e ast.Expr) term[[]byte] {
	i, ok := t.variable(e, sdk.TypeString)
	if !ok {
		return nil
	}
	return func(r *Row) (v []byte) {
		if b := r.operand(i); b != nil {
			v = b.Raw(r.index)
		}
		return v
	}
}
