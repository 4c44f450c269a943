package pgstore

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// emptiedOnPurpose, as a target's file, is how a person says that the rows are
// meant to be gone. The next check of the target replaces it.
const emptiedOnPurpose = -1

func (st *Store) errWithoutRows(what string) error {
	return st.refusal(what, st.adviseRereading(), fmt.Sprintf("To go on without the old rows, run: insert into %s values (%s, 0, %d) on conflict (target) do update set file = excluded.file;",
		st.t.targets, Literal(st.target), emptiedOnPurpose))
}

func (st *Store) errAnother() error {
	return st.refusal("is another table than the one that coverage was kept for (it was dropped and made again, restored from a dump, or replicated: see \"Moving to another server\" in docs/plugins/postgres.md)",
		st.adviseRereading(), "If it does hold what coverage says, run: "+st.vouchSQL())
}

func (st *Store) errSetBack(gates bool) error {
	return st.refusal("was rewritten and lacks one of its latest rows, as after loading an older backup",
		st.adviseRefill(gates), "If you deleted rows on purpose, run: "+st.vouchSQL())
}

func (st *Store) vouchSQL() string {
	return fmt.Sprintf("delete from %s where target = %s;", st.t.targets, Literal(st.target))
}

// refusal is for a table that does not hold what coverage says, and names the ways out.
func (st *Store) refusal(what, refill, goOn string) error {
	return sdk.Errorf(sdk.KindFatal, "", "table %s %s, so that what it held would be skipped. Restore it if that was an accident, from one backup with schema %s and all tables whose positions that keeps. %s %s",
		st.target, what, st.t.schema, refill, goOn)
}

func (st *Store) adviseRereading() string {
	return fmt.Sprintf("To read again what the source still has (a socket has nothing), and give up the rest, run: with again as (update %s set raw_floor = 0 where target = %s returning id) delete from %s where stream in (select id from again);",
		st.t.streams, Literal(st.target), st.t.coverage)
}

func (st *Store) adviseRefill(gates bool) string {
	if gates {
		return st.adviseRereading()
	}
	return fmt.Sprintf("To have it refilled from raw (what raw has pruned then counts as lost to it), run: delete from %s where lane = '' and stream in (select id from %s where target = %s);",
		st.t.coverage, st.t.streams, Literal(st.target))
}

func (st *Store) warnOfRewrite(finding string, gates bool) {
	slog.Warn(fmt.Sprintf("table %s was rewritten%s, all is well. If it was truncated and loaded from a backup, it lacks the rows since then: stop the hosts. %s", st.target, finding, st.adviseRefill(gates)))
}

// pruneAll records that every stream was pruned up to its first hole. What was
// held beyond that hole will be read again, along with the hole.
func (st *Store) pruneAll(ctx context.Context, tx pgx.Tx) error {
	streams, err := st.Streams(ctx, tx.Conn(), sdk.StreamQuery{})
	if err != nil {
		return err
	}
	found, err := st.find(ctx, tx, streams, forUpdate)
	if err != nil {
		return err
	}
	sets, err := st.readRaw(ctx, tx, found)
	if err != nil {
		return err
	}
	b := &pgx.Batch{}
	for id, set := range sets {
		b.Queue("update "+st.t.streams+" set raw_floor = greatest(raw_floor, $2) where id = $1", id, set.FirstHole())
		b.Queue("delete from "+st.t.coverage+" where stream = $1 and lane = 'raw' and reason = '' and next_position > $2", id, set.FirstHole())
	}
	return tx.SendBatch(ctx, b).Close()
}
