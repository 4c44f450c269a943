package rawread

import (
	"fmt"

	"github.com/jackc/pgx/v5"
)

// The server lists a table's partitions before it waits for them. A query that waits for whoever moves
// rows from a default partition to a new one finds them in neither.
//
// The table itself is locked first, in the order that DDL has. Unlike LOCK, this makes do with the privilege to read a column.
const lockSQL = `select count(*) from pg_partition_tree(to_regclass($1)) where not exists (select from only %s where false)`

// QueueLock keeps rows in the partitions of a table, raw or not, for the rest of b or of its transaction.
func QueueLock(b *pgx.Batch, table string) { b.Queue(fmt.Sprintf(lockSQL, table), table) }

// Locked begins a batch with QueueLock.
func Locked(table string) *pgx.Batch {
	b := &pgx.Batch{}
	QueueLock(b, table)
	return b
}
