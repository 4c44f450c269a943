package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

// Use says where a target's rows of one topic and contract go. An empty topic
// stands for any.
type Use struct {
	Target, Topic, Contract, Schema string
	// Tables are those of the rows, the refused records and the deleted keys.
	Tables []string
}

// uses is no part of a layout: only typed sinks make it and need it.
func (st *Store) uses() string { return st.t.schema + ".typed_tables" }

func (st *Store) hasUses(ctx context.Context, q querier) (exists bool, err error) {
	err = q.QueryRow(ctx, "select to_regclass($1) is not null", unprepared, st.uses()).Scan(&exists)
	return exists, err
}

func (st *Store) makeUses(ctx context.Context, q querier) error {
	if exists, err := st.hasUses(ctx, q); exists || err != nil {
		return err
	}
	sql := "create table " + st.uses() + " (target text, topic text, contract text, schema text not null, tables text[] not null, primary key (target, topic, contract));"
	_, err := q.Exec(ctx, sql)
	if verdict.Code(err) == "42501" { // insufficient_privilege
		return sdk.Errorf(sdk.KindFatal, "", "%w. Have a role that may do so run: %s", err, sql)
	}
	return err
}

// tableExists is true if table n of a use is there.
func tableExists(n int) string {
	return fmt.Sprintf("exists (select from pg_class c join pg_namespace n on n.oid = relnamespace where nspname = schema::name and relname = tables[%d]::name)", n)
}

// UsesNear returns the uses that share a table with u, or its target and topic. It
// first forgets those by other targets of u's table, if that was dropped.
func (st *Store) UsesNear(ctx context.Context, conn *pgx.Conn, u Use) ([]Use, error) {
	_, err := conn.Exec(ctx, "delete from "+st.uses()+" where schema = $1 and tables && $2 and target <> $3 and not "+tableExists(1), u.Schema, u.Tables, u.Target)
	if err != nil {
		return nil, err
	}
	rows, err := conn.Query(ctx, "select target, topic, contract, schema, tables from "+st.uses()+
		" where schema = $1 and (tables && $2 or target = $3 and topic = $4) order by 1, 2, 3", u.Schema, u.Tables, u.Target, u.Topic)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowToStructByPos[Use])
}

// AddUse stores u unless it is there, and forgets a raw table of the target's name.
func (st *Store) AddUse(ctx context.Context, conn *pgx.Conn, u Use) error {
	_, err := conn.Exec(ctx, "with raw as (delete from "+st.t.targets+" where target = $1) insert into "+st.uses()+" values ($1, $2, $3, $4, $5) on conflict do nothing", u.Target, u.Topic, u.Contract, u.Schema, u.Tables)
	return err
}

// RefusedTables returns the quoted names of the target's tables of refused records:
// all of them, or those that share a topic with the named table.
func (st *Store) RefusedTables(ctx context.Context, conn *pgx.Conn, table string) ([]string, error) {
	rows, err := conn.Query(ctx, "select distinct format('%I.%I', schema, tables[2]) from "+st.uses()+" where target = $1 and "+tableExists(2)+
		" and ($2 = '' or topic in (select topic from "+st.uses()+" where target = $1 and tables[1] = $2)) order by 1", st.target, table)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// TablesOf returns the quoted names of the target's tables for a contract.
func (st *Store) TablesOf(ctx context.Context, conn *pgx.Conn, contract string) ([]string, error) {
	rows, _ := conn.Query(ctx, "select distinct format('%I.%I', schema, tables[1]) from "+st.uses()+" where target = $1 and contract = $2 and "+tableExists(1), st.target, contract)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// ForgetSQL is for a person who wants u to be forgotten.
func (st *Store) ForgetSQL(u Use) string {
	return fmt.Sprintf("delete from %s where target = %s and topic = %s and contract = %s;", st.uses(), Literal(u.Target), Literal(u.Topic), Literal(u.Contract))
}

// AdoptSQL is for a person who wants this target to go on from u's positions.
func (st *Store) AdoptSQL(u Use) string {
	old := "target = " + Literal(u.Target)
	if u.Topic != "" {
		old += " and topic = " + Literal(u.Topic)
	}
	return fmt.Sprintf("begin; delete from %[1]s where target = %[2]s and topic in (select topic from %[1]s where %[3]s); update %[1]s set target = %[2]s where %[3]s; delete from %[4]s where %[3]s; commit;",
		st.t.streams, Literal(st.target), old, st.uses())
}
