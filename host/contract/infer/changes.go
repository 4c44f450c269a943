package infer

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

var (
	operationName = regexp.MustCompile(`(^|_)(op|operation|action|type|event_name)$`)
	likeWrite     = like(`^(I|U|(?i:(bootstrap-)?insert|update|modify))$`)
	likeDelete    = like(`^(D|(?i:delete|remove))$`)
)

// noteChanges only advises: an audit log has such a field too, and deletes nothing.
func (r *Result) noteChanges(fields []*field, rows []row) {
	if r.Contract.Envelope == spec.Debezium {
		return
	}
	if i := slices.IndexFunc(fields, (*field).tellsOperation); i >= 0 {
		r.guess("", fmt.Sprintf("If these are a table's changes, an upsert keeps deleted rows unless you add something like delete_when = %q. The primary key must then be the table's.", fields[i].deleteCondition()))
	}
	if keys := present(keysOf(rows).values); len(keys) > 0 && all(keys, is(value.List)) {
		r.guess("", `The keys are lists, as CockroachDB's. For deletes to work, the primary key's columns need from = "key:/0" and so on.`)
	}
}

func (f *field) tellsOperation() bool {
	return f.inValue() && operationName.MatchString(f.name) && slices.ContainsFunc(f.values, likeWrite)
}

var celEscapes = strings.NewReplacer(`\`, `\\`, `'`, `\'`)

func (f *field) deleteCondition() string {
	place := "value"
	for _, step := range f.path {
		place += "['" + celEscapes.Replace(step) + "']"
	}
	if i := slices.IndexFunc(f.values, likeDelete); i >= 0 {
		return place + " == '" + f.values[i].Text() + "'"
	}
	return place + " in ['delete', 'DELETE', 'D', 'REMOVE']"
}
