package rawtable

import (
	"context"
	"regexp"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/verdict"
)

// HasDefaultSQL is true for a row of pg_attribute whose column fills itself in.
const HasDefaultSQL = `(atthasdef or attidentity <> '' or (select typdefault is not null from pg_type where oid = atttypid))`

const domainsSQL = `select attname::text, atttypid from pg_attribute
	where attrelid = $1 and (select typtype = 'd' from pg_type where oid = atttypid) and not ` + HasDefaultSQL + ` order by attnum`

// domainColumn is a column without a default whose type is a domain.
type domainColumn struct {
	Name string
	Type uint32
}

// checkFailed matches the SQLSTATE of a violated constraint, and of a check whose function fails.
var checkFailed = regexp.MustCompile(`^(22|23|P0)`)

// UnfilledDomain names the first column that is left out, has no default, and whose domain takes no null:
// there COPY stores a null and INSERT fails. Finding one aborts a transaction that is under way.
func UnfilledDomain(ctx context.Context, conn *pgx.Conn, table uint32, leftOut func(column string) bool) (string, error) {
	rows, _ := conn.Query(ctx, domainsSQL, table)
	columns, err := pgx.CollectRows(rows, pgx.RowToStructByPos[domainColumn])
	for _, c := range columns {
		if !leftOut(c.Name) {
			continue
		}
		if err := c.tryNull(ctx, conn); checkFailed.MatchString(verdict.Code(err)) {
			return c.Name, nil
		} else if err != nil {
			return "", err
		}
	}
	return "", err
}

// tryNull gives the type by its OID, which needs no right to its schema.
func (c domainColumn) tryNull(ctx context.Context, conn *pgx.Conn) error {
	return conn.PgConn().ExecParams(ctx, "select $1", [][]byte{nil}, []uint32{c.Type}, nil, nil).Read().Err
}

// UnfilledDomain is the function of that name, for the columns that are not raw ones.
func (t *Table) UnfilledDomain(ctx context.Context, conn *pgx.Conn) (string, error) {
	return UnfilledDomain(ctx, conn, t.OID, func(column string) bool { return types[column] == "" })
}
