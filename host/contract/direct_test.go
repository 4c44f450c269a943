package contract

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/host/contract/expr"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// edgeValues are variables: a name, a type, and values in JSON.
var edgeValues = []string{
	"i int64 0 1 -1 2 7 9223372036854775807 -9223372036854775808 9007199254740993 4294967296",
	"j int32 0 1 -1 2 -7 2147483647",
	`f float64 0 -0.0 0.1 1 -2.5 1e308 9007199254740992 9223372036854775808 "NaN" "Infinity"`,
	"g float32 0.1 1",
	"d decimal(38,2) 0 0.1 1 -1 0.3 92233720368547758.07 92233720368547758.08 -184467440737095516.16",
	"e decimal(9,4) 0 0.1 0.0001 2 -2.5",
	`s string "" "a" "ab" "ba" "é"`, "b bool true false",
	`t timestamp "2026-01-01T00:00:00Z" "1969-12-31T23:59:59.5Z"`, `day date "2026-01-01" "1970-01-01"`,
}

var grammar = map[string]string{
	"BOOL": "INT CMP INT;INT CMP INT;FLOAT CMP FLOAT;INT ORDER FLOAT;FLOAT ORDER INT;DEC CMP DEC;DEC ORDER INT;FLOAT ORDER DEC;TEXT CMP TEXT;TIME CMP TIME;" +
		"(BOOL) && (BOOL);(BOOL) || (BOOL);!(BOOL);b;(BOOL) == true;NAME == null;null != NAME;INT in [1, 7];FLOAT in [0.0, 0.1];INT in [1.0, 2];TEXT in ['a', ''];" +
		"TEXT.contains(TEXT);TEXT.startsWith(TEXT);TEXT.endsWith(TEXT);TEXT.matches('^.$')",
	"INT":   "i;i;j;0;-1;2;size(TEXT);(INT OP INT);(i OP j);(INT % INT)",
	"FLOAT": "f;f;f;g;0.1;0.0;1e-30;double(INT);(FLOAT OP FLOAT)",
	"DEC":   "d;d;e;e;decimal('0.10');(DEC OP DEC);(INT OP DEC);(DEC OP 0.2)",
	"TEXT":  "s;s;'a';''", "TIME": "t;day;timestamp(1767225600)", "NAME": "i;f;d;s;b;t",
	"CMP": "==;!=;ORDER;ORDER", "ORDER": "<;<=;>;>=", "OP": "+;-;*;/",
}

var symbol = regexp.MustCompile(`[A-Z]+`)

func expand(r *rand.Rand, text string) string {
	return symbol.ReplaceAllStringFunc(text, func(name string) string {
		choices := strings.Split(grammar[name], ";")
		return expand(r, choices[r.IntN(len(choices))])
	})
}

func edgeColumns(r *rand.Rand, rows int) (variables []sdk.Column, buffers []*column.Buffer) {
	for _, line := range edgeValues {
		words := strings.Fields(line + " null")
		c := sdk.Column{Name: words[0], Type: must(spec.ParseType(words[1]))}
		b := column.New(c.Type, column.Reading{})
		for range rows {
			var tree value.Tree
			must(0, tree.JSON([]byte(words[2+r.IntN(len(words)-2)])))
			must(0, b.Append(tree.Root()))
		}
		variables, buffers = append(variables, c), append(buffers, b)
	}
	return variables, buffers
}

func TestDirectConditionsAgreeWithCEL(t *testing.T) {
	const conditions, rows = 1000, 200
	r, at, decisions := rand.New(rand.NewPCG(1, 2)), 0, 0
	variables, buffers := edgeColumns(r, rows)
	row, errs := expr.Row{}, make([]error, 50)
	for i, b := range buffers {
		row.Variables = append(row.Variables, expr.Variable{Buffer: b, Err: &errs[i]})
	}
	variable := func(i int) expr.Val {
		if errs[i] == nil {
			return expr.OfColumn(buffers[i], at, false)
		}
		return nil
	}
	cel := expr.NewEvaluator(variable)
	for range conditions {
		text := expand(r, "BOOL")
		p, mistake := expr.Compile(text, variables, boolType)
		for at = 0; at < rows && mistake == nil; at++ {
			clear(errs)
			errs[at%len(errs)] = expr.ErrUnknown
			got, decided := row.Test(p, at)
			if !decided {
				continue
			}
			decisions++
			if want, err := cel.Test(p); err != nil || got != want {
				for i := range p.Inputs() {
					text += fmt.Sprintf("; %s = %v", variables[i].Name, variable(i))
				}
				t.Fatalf("%s: %t, but CEL says %t, %v", text, got, want, err)
			}
		}
	}
	if decisions < conditions*rows/2 {
		t.Errorf("only %d of %d were decided directly", decisions, conditions*rows)
	}
}

func TestCommonRulesCostNoAllocations(t *testing.T) {
	f, s := orders(), spec.Contract{Columns: orderColumns, Filter: "city == null || size(city) > 1", Rules: []spec.Rule{
		{Name: "total", Expr: "amount * quantity < 1e9 && weight > 0"},
		{Name: "known", Expr: "status in ['open', 'shipped'] && email.contains('@')"},
		{Name: "recent", Expr: "ordered_at > timestamp('2020-01-01T00:00:00Z')"},
	}}
	if n := testing.AllocsPerRun(3, toArrow(t, s, f)); int(n) >= f.NumRecords() {
		t.Errorf("%v allocations for %d records", n, f.NumRecords())
	}
}
