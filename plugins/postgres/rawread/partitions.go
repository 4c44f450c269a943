package rawread

import (
	"fmt"

	"github.com/jackc/pgx/v5"
)

// The server lists a table's partitions before it waits for them. A query that waits for whoever moves
// rows from a default partition to a new one finds them in neither.
//
// Only default partitions are locked, by a function that keeps a reader's lock: the query may need few of thousands.
// That fails on one that is dropped meanwhile, so its size is asked first, which waits too and is then null.
// The table itself is locked first, in the order that DDL has. Unlike LOCK, this makes do with the privilege to read a column.
const lockSQL = `select count(pg_get_partition_constraintdef(partdefid)) filter (where pg_relation_size(partdefid) >= 0)
	from pg_partitioned_table where partdefid <> 0 and to_regclass($1) in (select pg_partition_ancestors(partrelid))
		and not exists (select from only %s where false)`

// QueueLock keeps rows in the partitions of a table, raw or not, for the rest of b or of its transaction.
func QueueLock(b *pgx.Batch, table string) { b.Queue(fmt.Sprintf(lockSQL, table), table) }

// Locked begins a batch with QueueLock.
func Locked(table string) *pgx.Batch {
	b := &pgx.Batch{}
	QueueLock(b, table)
	return b
}
