// Package expr is the CEL of contracts.
package expr

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/cost"
	"cel.dev/cel-go/ext"

	"github.com/twg-io/twg/sdk"
)

// costLimit is about the number of steps that one evaluation may take.
const costLimit = 100_000

var library = sync.OnceValues(func() (*cel.Env, error) {
	return cel.NewEnv(append(slices.Concat(decimalFunctions(), zoneFunctions()), dateFunction(), timestampFunction(), nullConstant(),
		nullGuardFunction(notNull, isNull), nullGuardFunction(noNullElement, hasNullElement),
		guardFunction(needsOutline, outline), guardFunction(needsContent, content),
		cel.OptionalTypes(), ext.Strings(), ext.Math(), cel.CrossTypeNumericComparisons(true),
		cel.ASTValidators(cel.ValidateDurationLiterals(), cel.ValidateTimestampLiterals(), cel.ValidateRegexLiterals(), zoneLiterals{}),
	)...)
})

// Error is a mistake in an expression.
type Error struct {
	Message string
	// Offset is the byte at fault, or -1.
	Offset int
}

func wholeError(format string, args ...any) *Error { return &Error{fmt.Sprintf(format, args...), -1} }

// Compile checks an expression over variables whose result goes into a column of
// type want. Variables are numbered as they are given.
func Compile(text string, variables []sdk.Column, want sdk.Type) (*Program, *Error) {
	env, err := newEnv(variables)
	if err != nil {
		return nil, wholeError("%v", err)
	}
	ast, issues := check(env, text)
	if issues.Err() != nil {
		return nil, firstIssue(text, issues)
	}
	if got := ast.OutputType(); !fits(got, want) {
		return nil, wholeError("the result is %s, where %s is needed", got, want)
	}
	return plan(env, ast, variables)
}

var identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)

func newEnv(variables []sdk.Column) (*cel.Env, error) {
	base, err := library()
	if err != nil {
		return nil, err
	}
	p := &structs{Provider: base.CELTypeProvider(), fields: map[string]map[string]*cel.Type{}}
	options := []cel.EnvOption{cel.CustomTypeProvider(p)}
	for _, v := range variables {
		if identifier.MatchString(v.Name) {
			options = append(options, cel.Variable(v.Name, p.typeOf(v.Type)))
		}
	}
	return base.Extend(options...)
}

func firstIssue(text string, issues *cel.Issues) *Error {
	first := issues.Errors()[0]
	e := &Error{Message: strings.TrimSuffix(first.Message, " (in container '')"), Offset: -1}
	if strings.Contains(e.Message, "overload") && strings.Contains(e.Message, "decimal") {
		e.Message += "; convert with " + conversionsFor(e.Message)
	}
	lines := strings.SplitAfter(text, "\n")
	if n := first.Location.Line() - 1; n >= 0 && n < len(lines) {
		line := []rune(lines[n])
		e.Offset = len(strings.Join(lines[:n], "")) + len(string(line[:min(max(first.Location.Column(), 0), len(line))]))
	}
	return e
}

func conversionsFor(mismatch string) string {
	if strings.Contains(mismatch, "'math.") {
		return "double(x)"
	}
	return "decimal(x) or double(x)"
}

func plan(env *cel.Env, ast *cel.Ast, variables []sdk.Column) (*Program, *Error) {
	estimate, err := env.EstimateCost(ast, anySize{})
	if err == nil && estimate.Min > costLimit {
		return nil, wholeError("the expression takes at least %d steps, and the limit is %d", estimate.Min, costLimit)
	}
	p, err := newProgram(env, ast.NativeRep(), inputs(ast, variables))
	if err != nil {
		return nil, wholeError("%v", err)
	}
	t := translator{ast.NativeRep(), variables, p.inputs}
	p.direct = t.condition(t.tree.Expr())
	return p, nil
}

func inputs(ast *cel.Ast, variables []sdk.Column) map[string]int {
	found := map[string]int{}
	for _, r := range ast.NativeRep().ReferenceMap() {
		if i := slices.IndexFunc(variables, func(c sdk.Column) bool { return c.Name == r.Name }); i >= 0 {
			found[r.Name] = i
		}
	}
	return found
}

// anySize assumes nothing about the length of strings and lists.
type anySize struct{}

func (anySize) EstimateSize(cost.AstNode) *cost.SizeEstimate { return nil }

func (anySize) EstimateCallCost(string, string, *cost.AstNode, []cost.AstNode) *cost.CallEstimate {
	return nil
}
