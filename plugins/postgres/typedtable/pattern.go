package typedtable

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// maxName is the length in bytes at which PostgreSQL cuts a name.
const maxName = 63

// Pattern is the setting "table": a name that may have {topic} and {contract}.
type Pattern struct{ Schema, Table string }

// NewPattern checks the placeholders of a table's name.
func NewPattern(name pgx.Identifier) (Pattern, error) {
	p := Pattern{Table: name[len(name)-1]}
	if len(name) > 1 {
		p.Schema = name[0]
	}
	if strings.ContainsAny(p.Schema+p.expand(route{}), "{}") {
		return p, errors.New("the placeholders are {topic} and {contract}, and a schema's name cannot have any")
	}
	return p, nil
}

func (p Pattern) String() string { return p.Schema + "." + p.Table }

func (p Pattern) byTopic() bool    { return strings.Contains(p.Table, "{topic}") }
func (p Pattern) byContract() bool { return strings.Contains(p.Table, "{contract}") }

// Resolve fills in the schema, as the search path has it.
func (p Pattern) Resolve(ctx context.Context, conn *pgx.Conn) (Pattern, error) {
	if p.Schema != "" {
		return p, nil
	}
	err := conn.QueryRow(ctx, `select coalesce((select nspname from pg_class c join pg_namespace n on n.oid = relnamespace
		where c.oid = to_regclass($1)), current_schema(), '')`, pgx.QueryExecModeExec, quote(p.Table)).Scan(&p.Schema)
	if err == nil && p.Schema == "" {
		err = sdk.Errorf(sdk.KindFatal, "", `the search path has no schema that the role may use; write table = "SCHEMA.%s"`, p.Table)
	}
	return p, err
}

// route is what decides a row's table. An empty topic stands for any.
type route struct{ topic, contract string }

func (r route) String() string {
	if r.topic == "" {
		return fmt.Sprintf("contract %q", r.contract)
	}
	return fmt.Sprintf("contract %q on topic %q", r.contract, r.topic)
}

func (p Pattern) expand(r route) string {
	return strings.NewReplacer("{topic}", r.topic, "{contract}", r.contract).Replace(p.Table)
}

// names are those of a route's table, of its refused records and of its deleted keys.
func (p Pattern) names(r route) []string {
	name := p.expand(r)
	return []string{fit(name, ""), fit(name, "_refused"), fit(name, "_deleted")}
}

func (p Pattern) qualify(name string) string { return pgx.Identifier{p.Schema, name}.Sanitize() }

// fit joins name and suffix. If that is too long, a hash replaces the name's end.
func fit(name, suffix string) string {
	if len(name)+len(suffix) <= maxName {
		return name + suffix
	}
	sum := sha256.Sum256([]byte(name))
	suffix = fmt.Sprintf("_%x%s", sum[:4], suffix)
	return strings.ToValidUTF8(name[:maxName-len(suffix)], "") + suffix
}

func quote(name string) string { return pgx.Identifier{name}.Sanitize() }
