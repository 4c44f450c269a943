package pgstore

import (
	"context"
	"crypto/rand"
	"encoding/binary"
)

// Behind a pooler a backend outlives our connection and goes on to serve other
// clients, so its row in backends does not prove that it is still ours. It
// therefore holds an advisory lock while it works for a session, which the
// pooler releases before it hands the backend on.

// locking is the first half of the token of a session that holds such locks; the
// second half is their key. Older programs take none and have random tokens.
const locking = "twg-lock"

// stillInSession is true of a row b of backends unless its backend is known to
// have left the session.
const stillInSession = `(substr(uuid_send(b.session), 1, 8) <> '` + locking + `' or exists (select from pg_locks l
	where l.locktype = 'advisory' and l.pid = b.pid and oidsend(l.classid) || oidsend(l.objid) = substr(uuid_send(b.session), 9)))`

// NewSession returns the token under which a session's backends are registered.
func NewSession() (token [16]byte) {
	rand.Read(token[copy(token[:], locking):]) // never fails
	return token
}

func enterSession(ctx context.Context, q querier, token [16]byte) error {
	_, err := q.Exec(ctx, "select pg_advisory_lock_shared($1)", int64(binary.BigEndian.Uint64(token[len(locking):])))
	return err
}
