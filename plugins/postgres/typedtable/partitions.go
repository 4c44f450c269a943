package typedtable

import (
	"fmt"
	"slices"
	"strings"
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

// pinDefaultsSQL waits for whoever moves rows from a default partition to a new one. A statement that began meanwhile
// would find them in neither, or have its own row refused by the default, which a careful transaction would believe.
// The function keeps a reader's lock, and unlike LOCK needs no privilege. One statement serves all tables, since
// it looks at each partitioned one in the database.
func (k *work) pinDefaultsSQL(careful bool) string {
	var roots []string
	for _, t := range k.targets {
		if t.rel.partitioned && (careful || slices.ContainsFunc(k.rowsOf(t), row.looksUp)) {
			roots = append(roots, fmt.Sprintf("pg_partition_root(%d::oid)", t.rel.oid))
		}
	}
	if len(roots) == 0 {
		return ""
	}
	return `select count(pg_get_partition_constraintdef(partdefid)) from pg_partitioned_table
		where partdefid <> 0 and pg_partition_root(partrelid) in (` + strings.Join(roots, ", ") + "); "
}
