package infer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// maxName leaves room for a suffix within PostgreSQL's 63 bytes.
const maxName = 54

var (
	accents    = regexp.MustCompile(`\pM`)
	humps      = regexp.MustCompile(`([a-z0-9])([A-Z])`)
	acronyms   = regexp.MustCompile(`([A-Z])([A-Z][a-z]{2})`)
	separators = regexp.MustCompile(`[^a-z0-9]+`)
)

// Name turns text into lower-case words with underscores, or returns the fallback.
func Name(text, fallback string) string {
	text = accents.ReplaceAllString(norm.NFKD.String(strings.ReplaceAll(text, "ß", "ss")), "")
	text = humps.ReplaceAllString(acronyms.ReplaceAllString(text, "${1}_$2"), "${1}_$2")
	text = strings.Trim(separators.ReplaceAllString(strings.ToLower(text), "_"), "_")
	if text != "" && text[0] <= '9' {
		text = fallback + "_" + text
	}
	return cmp.Or(text[:min(len(text), maxName)], fallback)
}

// reserved are twg's own column and PostgreSQL's system columns.
var reserved = []string{"other", "tableoid", "xmin", "xmax", "cmin", "cmax", "ctid"}

// nameAll lets fields that are spelled like their column choose first.
func nameAll(fields []*field) {
	taken := slices.Clone(reserved)
	for _, f := range fields {
		if f.origin == "" && len(f.path) == 1 && f.path[0] == Name(f.label, "field") && !slices.Contains(taken, f.path[0]) {
			f.name, taken = f.path[0], append(taken, f.path[0])
		}
	}
	for _, f := range fields {
		if f.name == "" {
			f.name = freeName(f, taken)
			taken = append(taken, f.name)
		}
	}
}

func freeName(f *field, taken []string) string {
	full := Name(f.origin+" "+strings.Join(f.path, " "), "field")
	name := Name(f.label, "field")
	if slices.Contains(taken, name) {
		name = full
	}
	for n := 2; slices.Contains(taken, name); n++ {
		name = fmt.Sprintf("%s_%d", full, n)
	}
	return name
}

// What the words of a name suggest.
var (
	timeName    = regexp.MustCompile(`(^|_)(time|timestamp|datetime|ts|date|at|epoch|created|updated|modified|expires|since|until)(_|$)`)
	dateName    = regexp.MustCompile(`(^|_)(date|day|birthday|on)$`)
	moneyName   = regexp.MustCompile(`(^|_)(amount|price|cost|total|subtotal|balance|fee|tax|salary|revenue|usd|eur|gbp)(_|$)`)
	codeName    = regexp.MustCompile(`(^|_)(zip|zipcode|postcode|postal|plz|phone|isbn|ean|fips)(_code|_number)?$`)
	versionName = regexp.MustCompile(`((^|_)(version|ver|firmware)|^release|^revision)(_no|_number)?$`)
	keyName     = regexp.MustCompile(`(^|_)(id|uuid|guid|key|sku|code)$`)
)
