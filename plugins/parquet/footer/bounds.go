package footer

import (
	"slices"

	"github.com/parquet-go/parquet-go/format"
)

// DropPartialBounds leaves a column without bounds if a row group with values has none.
// DataFusion, pyiceberg and delta-rs would take the other groups' for the whole file's.
func DropPartialBounds(groups []format.RowGroup) (changed bool) {
	for i := 0; len(groups) > 0 && i < len(groups[0].Columns); i++ {
		if !slices.ContainsFunc(groups, func(g format.RowGroup) bool { return isUnbounded(&g.Columns[i].MetaData) }) {
			continue
		}
		for _, g := range groups {
			s := &g.Columns[i].MetaData.Statistics
			changed = changed || s.MaxValue != nil
			*s = format.Statistics{NullCount: s.NullCount}
		}
	}
	return changed
}

func isUnbounded(c *format.ColumnMetaData) bool {
	return c.Statistics.MaxValue == nil && c.NumValues > c.Statistics.NullCount
}
