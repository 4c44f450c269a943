package pgstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// A commit whose wait for a synchronous standby was interrupted is visible, although a failover
// would undo it. Any later commit that writes waits for it too, and locking a row is a write.
const confirmSQL = "select from {streams} where target = $1 and current_setting('synchronous_standby_names') <> '' limit 1 for key share"

// Confirm returns once the synchronous standbys, if there are any, have all that was read before.
func (st *Store) Confirm(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, st.t.expand(confirmSQL), st.target); err != nil {
		return fmt.Errorf("confirm that the server and any synchronous standby have the rows: %w", err)
	}
	return nil
}

// queueConfirm is for a secondary's transaction that has found all its rows there. A gating one locks its streams anyway.
func (st *Store) queueConfirm(b *pgx.Batch, changes []*Change) {
	if !slices.ContainsFunc(changes, func(c *Change) bool { return !c.State.Own || c.Add != nil && len(c.Add.Held()) > 0 }) {
		b.Queue(st.t.expand(confirmSQL), st.target)
	}
}

// queueCommit first runs the deferred triggers, which are the user's and may change what a commit's answer is worth.
func queueCommit(b *pgx.Batch) {
	b.Queue(unkeyed)
	b.Queue("set constraints all immediate")
	b.Queue(`select set_config('client_min_messages', 'warning', false),
		(case when current_setting('synchronous_commit') in ('on', 'remote_apply') then '1' else '` + wordUnsynced + `' end)::integer`)
	b.Queue("commit")
}
