package config

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/twg-io/twg/sdk"
)

// FromPlugin attaches a plugin's diagnostics to the settings they concern. It omits
// those caused by settings that could not be passed on as intended.
func (s *Settings) FromPlugin(ds sdk.Diagnostics) Diagnostics {
	var out Diagnostics
	for _, d := range ds {
		if !slices.ContainsFunc(s.unread, func(path []string) bool { return concerns(d, path) }) {
			out = append(out, s.doc.fromPlugin(s.locate(d.Path), d))
		}
	}
	return out
}

// Complete reports whether CheckSettings could read every setting. If not, the
// plugin's capabilities may be wrong.
func (s *Settings) Complete() bool { return len(s.unread) == 0 }

// concerns reports whether a diagnostic is about a setting, what it is a part of
// or a part of it, or names it.
func concerns(d sdk.Diagnostic, setting []string) bool {
	n := min(len(d.Path), len(setting))
	words := strings.FieldsFunc(d.Detail, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return slices.Equal(d.Path[:n], setting[:n]) || slices.Contains(words, setting[len(setting)-1])
}

// locate is the tightest range that the path leads to.
func (s *Settings) locate(path []string) hcl.Range {
	if len(path) == 0 {
		return s.def
	}
	a, ok := s.body.Attributes[path[0]]
	if !ok {
		return s.def
	}
	return descend(a.Expr, path[1:]).Range()
}

// descend follows a path through literal lists and objects, as far as it goes.
func descend(expr hclsyntax.Expression, path []string) hclsyntax.Expression {
	for _, step := range path {
		next := element(expr, step)
		if next == nil {
			break
		}
		expr = next
	}
	return expr
}

func element(expr hclsyntax.Expression, step string) hclsyntax.Expression {
	switch x := expr.(type) {
	case *hclsyntax.TupleConsExpr:
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(x.Exprs) {
			return x.Exprs[i]
		}
	case *hclsyntax.ObjectConsExpr:
		for _, item := range x.Items {
			if hcl.ExprAsKeyword(item.KeyExpr) == step || literalKey(item.KeyExpr) == step {
				return item.ValueExpr
			}
		}
	}
	return nil
}

func literalKey(expr hclsyntax.Expression) string {
	v, diags := expr.Value(nil)
	if diags.HasErrors() || v.Type() != cty.String || v.IsNull() || !v.IsKnown() || v.IsMarked() {
		return ""
	}
	return v.AsString()
}
