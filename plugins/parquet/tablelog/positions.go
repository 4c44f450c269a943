package tablelog

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// checkPositions refuses new tables beside those of another sink that may have had the
// same topic. Positions are the directory's, so each would skip what the other has taken.
func (w *Writer) checkPositions(ctx context.Context) error {
	names := w.knownTables()
	if !w.besideOthers(names) {
		return nil
	}
	held, err := w.log.Commits.RawExtents(ctx)
	i := slices.IndexFunc(held, func(h sdk.Window) bool { return w.mayRead(h.Stream.Topic) })
	if err != nil || i < 0 {
		return err
	}
	for _, name := range slices.DeleteFunc(names, w.log.hasTable) {
		if confirmed, err := w.log.root.Exists(name); err != nil || !confirmed {
			return cmp.Or(err, errShared(filepath.Join(w.log.root.Path(), name), held[i].Stream.Topic))
		}
	}
	return nil
}

func errShared(path, topic string) error {
	return sdk.Errorf(sdk.KindFatal, "", "the tables of a directory share their positions, so the new table %s would not get what the others have taken, such as topic %q. "+
		"If it should, give this sink its own dir; if not, create that folder", path, topic)
}

// besideOthers reports whether some of names are new, and some tables seem not to be ours.
func (w *Writer) besideOthers(names []string) bool {
	isNew := func(name string) bool { return !w.log.hasTable(name) }
	if !slices.ContainsFunc(names, isNew) || w.naming.ByTopic() && slices.ContainsFunc(names, w.log.hasTable) {
		return false
	}
	return slices.ContainsFunc(w.log.Folders(), func(name string) bool { return name != Refused && !slices.Contains(names, name) })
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
