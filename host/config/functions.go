package config

import (
	"fmt"
	"io/fs"
	"strings"
	"unicode/utf8"

	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function"
	"github.com/zclconf/go-cty/cty/function/stdlib"
)

// sensitive marks a value that must not be shown.
type sensitive struct{}

// Env gives a pipeline file access to the environment and to files.
type Env struct {
	// LookupEnv is os.LookupEnv.
	LookupEnv func(name string) (string, bool)
	// ReadFile is os.ReadFile. Relative paths are relative to the directory
	// that twg was started in.
	ReadFile func(path string) ([]byte, error)
	// Mode returns a file's permissions. If nil, they are not checked.
	Mode func(path string) (fs.FileMode, error)
	// NoSecrets lets env() and file() go without a value where there is none. Such
	// a Config can be checked, and must not be run.
	NoSecrets bool
}

// maxFileValue bounds what file() reads into a setting.
const maxFileValue = 1 << 20

func functions(env Env, doc *document) map[string]function.Function {
	return map[string]function.Function{
		"env":          envFunction(env, doc),
		"file":         fileFunction(env, doc),
		"format":       stdlib.FormatFunc,
		"nonsensitive": nonsensitiveFunction(doc.secrets),
	}
}

func markSecret(secrets *Secrets, v string) cty.Value {
	secrets.addImported(v)
	return cty.StringVal(v).Mark(sensitive{})
}

func envFunction(env Env, doc *document) function.Function {
	return function.New(&function.Spec{
		Params:   []function.Parameter{{Name: "name", Type: cty.String}},
		VarParam: &function.Parameter{Name: "default", Type: cty.String},
		Type:     function.StaticReturnType(cty.String),
		Impl: func(args []cty.Value, _ cty.Type) (cty.Value, error) {
			name := args[0].AsString()
			if v, ok := env.LookupEnv(name); ok {
				if doc.uses.isPublic(name, v) {
					return cty.StringVal(v).Mark(sensitive{}), nil // unmarked, it would uncover an equal secret
				}
				return markSecret(doc.secrets, v), nil
			}
			if len(args) == 2 {
				return args[1].Mark(sensitive{}), nil
			}
			if env.NoSecrets {
				return doc.withhold("env", name), nil
			}
			return cty.NilVal, fmt.Errorf("The environment variable %s is not set. Set it, or give a default: env(%q, \"...\"). twg validate --no-secrets does without it.", name, name)
		},
	})
}

func fileFunction(env Env, doc *document) function.Function {
	return function.New(&function.Spec{
		Params: []function.Parameter{{Name: "path", Type: cty.String}},
		Type:   function.StaticReturnType(cty.String),
		Impl: func(args []cty.Value, _ cty.Type) (cty.Value, error) {
			text, err := env.ReadFile(args[0].AsString())
			switch {
			case err != nil && env.NoSecrets:
				return doc.withhold("file", args[0].AsString()), nil
			case err != nil:
				return cty.NilVal, fmt.Errorf("The file cannot be read: %w. Relative paths start at the directory that twg was started in.", err)
			case len(text) > maxFileValue:
				return cty.NilVal, fmt.Errorf("The file has more than %d bytes.", maxFileValue)
			case !utf8.Valid(text):
				return cty.NilVal, fmt.Errorf("The file is not UTF-8 text.")
			}
			return markSecret(doc.secrets, strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(string(text), "\ufeff"), "\n"), "\r")), nil
		},
	})
}

// nonsensitiveFunction removes the sensitive mark, so that the value may be shown.
func nonsensitiveFunction(secrets *Secrets) function.Function {
	return function.New(&function.Spec{
		Params: []function.Parameter{{Name: "value", Type: cty.DynamicPseudoType, AllowMarked: true, AllowNull: true}},
		Type:   func(args []cty.Value) (cty.Type, error) { return args[0].Type(), nil },
		Impl: func(args []cty.Value, _ cty.Type) (cty.Value, error) {
			v, _ := args[0].UnmarkDeep()
			if v.Type() == cty.String && v.IsKnown() && !v.IsNull() {
				secrets.reveal(v.AsString())
			}
			return v, nil
		},
	})
}
