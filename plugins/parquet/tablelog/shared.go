package tablelog

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// checkPositions refuses tables that are all new to a directory whose other tables have
// had the same topic. Positions are the directory's, so they would skip those records.
func (w *Writer) checkPositions(ctx context.Context) error {
	names := w.knownTables()
	if len(names) == 0 || slices.ContainsFunc(names, w.log.hasTable) {
		return nil
	}
	held, err := w.log.Commits.RawExtents(ctx)
	i := slices.IndexFunc(held, func(h sdk.Window) bool { return w.mayRead(h.Stream.Topic) })
	if err != nil || i < 0 || !w.log.hasFolders() {
		return err
	}
	for _, name := range names {
		if made, err := w.log.root.Exists(name); err != nil || made {
			return err
		}
	}
	return sdk.Errorf(sdk.KindFatal, "", "the tables of a directory share their positions, so the new table %s would lack what the others have taken of topic %q. "+
		"Give this sink its own dir or, to go on from those positions, create that folder", filepath.Join(w.log.root.Path(), names[0]), held[i].Stream.Topic)
}

func (w *Writer) knownTables() (names []string) {
	for _, c := range w.contracts {
		names = append(names, w.naming.Known(&c)...)
	}
	return names
}

func (w *Writer) mayRead(topic string) bool {
	return slices.ContainsFunc(w.contracts, func(c sdk.Contract) bool { return len(c.Topics) == 0 || slices.Contains(c.Topics, topic) })
}

func (l *Log) hasTable(name string) bool { return len(l.Table(name).Columns) > 0 }
