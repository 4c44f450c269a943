package config

import (
	"bytes"
	"maps"
	"regexp"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

// publicSettings are known to hold no secret, by plugin. A schema cannot
// tell: another plugin may take a token in a setting that it does not call
// sensitive, and rely on env() to hide it.
var publicSettings = map[string][]string{
	"kafka-source": {"brokers", "topics", "topic_pattern", "partitions", "group", "client_id", "instance_id", "rack", "start",
		"sasl.user", "sasl.mechanism", "tls.server_name", "tls.ca_file", "tls.cert_file"},
	"file-source":   {"cluster", "path", "pattern", "rotated_dir", "topic", "format", "encoding", "follow"},
	"socket-source": {"cluster", "listen", "stream"},
	"parquet":       {"dir", "mode", "compression"},
	"postgres":      {"table", "store_schema", "mode"},
	"zerobus":       {"endpoint", "workspace_url", "workspace_id", "client_id", "table", "refused_table", "rows", "encoding", "ca_file"},
}

// publicAttributes are the host's own that hold none, by block.
var publicAttributes = map[string][]string{
	"admin":    slices.DeleteFunc(namesOf(adminAttributes), func(name string) bool { return name == tokenName }),
	"contract": {"schema_file"},
	"flow":     namesOf(flowAttributes),
	"pipeline": namesOf(pipelineAttributes),
	"recovery": namesOf(recoveryAttributes),
	"sink":     namesOf(sinkAttributes),
	"topic":    namesOf(topicAttributes),
}

var (
	secretName = regexp.MustCompile(`(?i)pass|pwd.|.pwd|secret|token|key|credential`)
	// secretShape matches logins, connection strings and PEM in the wrong setting.
	secretShape = regexp.MustCompile(`[=?\n]|:.*@`)
)

// variableUses knows where a file uses its environment variables.
type variableUses struct {
	src    []byte
	locals hclsyntax.Attributes
	// variables and followed are the uses of variables and of locals.
	variables, followed map[variableUse]bool
	// computed: some name is not spelled out, so any variable may be a secret.
	computed bool
}

type variableUse struct {
	name   string
	public bool
}

func usesIn(body *hclsyntax.Body, src []byte) *variableUses {
	u := &variableUses{src: src, locals: hclsyntax.Attributes{}, variables: map[variableUse]bool{}, followed: map[variableUse]bool{}}
	for _, b := range body.Blocks {
		if b.Type == "locals" {
			maps.Copy(u.locals, b.Body.Attributes)
		}
	}
	u.body(body, namesOf(fileAttributes), nil)
	return u
}

// isPublic reports whether a variable's value may be printed.
func (u *variableUses) isPublic(name, value string) bool {
	return u != nil && !u.computed && u.variables[variableUse{name, true}] && !u.variables[variableUse{name, false}] &&
		!secretName.MatchString(name) && !secretShape.MatchString(value)
}

// body notes the uses in a block. settings are the public ones of its config block.
func (u *variableUses) body(body *hclsyntax.Body, public, settings []string) {
	for name, a := range body.Attributes {
		u.setting(name, a.Expr, public)
	}
	for _, b := range body.Blocks {
		switch {
		case b.Type == "locals": // they count where they are used
		case b.Type == "config":
			u.body(b.Body, settings, nil)
		case (b.Type == "source" || b.Type == "sink") && len(b.Labels) > 0:
			u.body(b.Body, publicAttributes[b.Type], publicSettings[b.Labels[0]])
		default:
			u.body(b.Body, publicAttributes[b.Type], nil)
		}
	}
}

func (u *variableUses) setting(name string, expr hclsyntax.Expression, public []string) {
	if ref, ok := expr.(*hclsyntax.ScopeTraversalExpr); ok && len(ref.Traversal) == 2 && u.locals[localName(ref.Traversal)] != nil {
		expr = u.locals[localName(ref.Traversal)].Expr
	}
	object, ok := expr.(*hclsyntax.ObjectConsExpr)
	if !ok {
		u.expression(expr, slices.Contains(public, name))
		return
	}
	for _, item := range object.Items {
		u.expression(item.KeyExpr, false)
		u.expression(item.ValueExpr, slices.Contains(public, name+"."+spelledOut(item.KeyExpr)))
	}
}

func (u *variableUses) expression(expr hclsyntax.Expression, public bool) {
	public = public && !bytes.ContainsAny(expr.Range().SliceBytes(u.src), "@=?") // it may build a login
	_ = hclsyntax.VisitAll(expr, func(n hclsyntax.Node) hcl.Diagnostics {
		if call, ok := n.(*hclsyntax.FunctionCallExpr); ok && call.Name == "env" && len(call.Args) > 0 {
			name := spelledOut(call.Args[0])
			u.variables[variableUse{name, public}], u.computed = true, u.computed || name == ""
		}
		return nil
	})
	for _, ref := range expr.Variables() {
		if use := (variableUse{localName(ref), public}); u.locals[use.name] != nil && !u.followed[use] {
			u.followed[use] = true
			u.expression(u.locals[use.name].Expr, public)
		}
	}
}

// spelledOut is the text of a constant; empty for anything else.
func spelledOut(expr hclsyntax.Expression) string {
	if v, diags := expr.Value(nil); !diags.HasErrors() && v.Type() == cty.String && v.IsKnown() && !v.IsNull() {
		return v.AsString()
	}
	return ""
}
