package typedtable

import (
	"fmt"
	"time"
)

// unsafePartitionSQL finds an unlogged or foreign one. It does without pg_partition_tree, which would lock every partition.
const unsafePartitionSQL = `exists (with recursive tree (id) as (select c.oid union all select inhrelid from tree join pg_inherits on inhparent = id)
	select from tree where (select relpersistence <> 'p' or relkind = 'f' from pg_class where oid = id))`

// walkEvery spares most transactions that check, whose cost grows with the partitions.
const walkEvery = 5 * time.Second

func (w *Writer) partitionsDue(t *target) bool {
	due := t.rel.partitioned && time.Since(w.walked[t.name]) >= walkEvery
	if due {
		w.walked[t.name] = time.Now()
	}
	return due
}

// pinDefaultsSQL waits for whoever moves rows from a default partition to a new one. A statement that began
// meanwhile would find them in neither. The function keeps a reader's lock, and unlike LOCK needs no privilege.
func (r *relation) pinDefaultsSQL() string {
	return fmt.Sprintf(`select count(pg_get_partition_constraintdef(partdefid)) from pg_partitioned_table
		where pg_partition_root(partrelid) = pg_partition_root(%d::oid); `, r.oid)
}
