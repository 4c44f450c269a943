package config

import (
	"regexp"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/twg-io/twg/sdk"
)

// classify sorts the strings of a plugin's setting into secrets and plain text.
func (s *Secrets) classify(a sdk.Attribute, v cty.Value) {
	v, marked := v.UnmarkDeepWithPaths()
	_ = cty.Walk(v, func(path cty.Path, e cty.Value) (bool, error) {
		if e.Type() == cty.String && e.IsKnown() && !e.IsNull() {
			imported := slices.ContainsFunc(marked, func(m cty.PathValueMarks) bool { return path.HasPrefix(m.Path) })
			s.classifyText(e.AsString(), isSensitive(a, path), imported)
		}
		return true, nil
	})
}

func (s *Secrets) classifyText(text string, sensitive, imported bool) {
	login, password := loginIn(text)
	s.add(login)
	switch {
	case sensitive:
		// Not the password by itself: it is often a word such as "postgres", and
		// hiding that everywhere would give it away.
		s.add(text)
	case login != "":
		s.add(password)
	case !imported:
		s.addPlain(text)
	}
}

// isSensitive reports whether the part of a setting at path is a secret.
func isSensitive(a sdk.Attribute, path cty.Path) bool {
	if !a.Sensitive || len(path) == 0 {
		return a.Sensitive
	}
	var member string
	switch step := path[0].(type) {
	case cty.GetAttrStep:
		member = step.Name
	case cty.IndexStep:
		if step.Key.Type() == cty.String {
			member = step.Key.AsString()
		}
	}
	return member == "" || !slices.Contains(strings.Split(a.Public, ","), member)
}

// logins are the ways to write a password into an address. It reaches to the
// last @, since it may hold any character that its author did not encode.
var logins = []*regexp.Regexp{
	regexp.MustCompile(`://([^:/\s]*:(.+))@`),
	regexp.MustCompile(`(?:^|")([\w.@-]+:(/?[^/].*))@[\w.:\[\]-]+:\d+`),
	regexp.MustCompile(`(?i)[?&;](\w*(?:password|secret)=(.+))`),
}

// loginIn finds a password in an address, alone and with what precedes it.
func loginIn(text string) (login, password string) {
	for _, re := range logins {
		if m := re.FindStringSubmatch(text); m != nil {
			return m[1], m[2]
		}
	}
	return "", ""
}
