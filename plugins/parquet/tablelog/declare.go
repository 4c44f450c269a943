package tablelog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/sdk"
)

// Table is a table as far as the log was read. An unknown one has no columns.
func (l *Log) Table(name string) footer.Table {
	l.mu.Lock()
	defer l.mu.Unlock()
	return footer.Table{Name: name, Columns: slices.Clip(l.tables[name].Columns)}
}

// declare makes the table, or adds the columns that it lacks of c.
func (l *Log) declare(ctx context.Context, name string, c *sdk.Contract) error {
	if !l.hasTable(name) {
		if err := l.checkNew(ctx, name); err != nil {
			return err
		}
	}
	links := l.Commits.Links()
	err := links.Renew(ctx, func() (*linklog.Temp, *footer.Footer, error) {
		t, err := l.widened(name, c)
		if err != nil || len(t.Columns) == len(l.Table(name).Columns) {
			return nil, nil, cmp.Or(err, linklog.ErrNothing)
		}
		return links.Plain(&footer.Footer{CommitID: dirlog.NewCommitID(), Kind: footer.Record, Typed: &footer.Typed{Tables: []footer.Table{t}}})
	})
	if err != nil {
		return err
	}
	return l.updateHeader(ctx, name)
}

// widened returns the table with the columns of c, or why it cannot have them.
func (l *Log) widened(name string, c *sdk.Contract) (footer.Table, error) {
	t := l.Table(name)
	problems := l.checkPlace(name)
	for _, want := range c.Columns {
		i := slices.IndexFunc(t.Columns, func(have sdk.Column) bool { return strings.EqualFold(have.Name, want.Name) })
		if i < 0 {
			t.Columns = append(t.Columns, sdk.Column{Name: want.Name, Type: want.Type})
		} else {
			problems = errors.Join(problems, checkColumn(t.Columns[i], want))
		}
	}
	if problems != nil {
		return t, sdk.Errorf(sdk.KindFatal, "", "contract %q does not fit %s: %w", c.Name, filepath.Join(l.root.Path(), name), problems)
	}
	return t, nil
}

func checkColumn(have, want sdk.Column) error {
	if have.Name != want.Name {
		return fmt.Errorf("DuckDB and Spark cannot tell column %q from the table's %q: spell it alike, or give it another name", want.Name, have.Name)
	}
	if have.Type.String() != want.Type.String() {
		return fmt.Errorf("column %q is %s there and %s in the contract, and files cannot change their types: give the column a new name (with from), or the sink a new dir",
			want.Name, have.Type, want.Type)
	}
	return nil
}

// checkPlace keeps tables out of each other's folders, where readers would mix them.
func (l *Log) checkPlace(name string) error {
	switch first := l.Folders()[0]; {
	case first == Root && name != Root:
		return errors.New("the directory is one table, and cannot hold others in folders: choose a new dir, or go back to one contract and no table setting")
	case l.hasFolders() && name == Root:
		return errors.New(`the directory has its tables in folders: set table, for example to "{contract}"`)
	}
	return nil
}

func (l *Log) hasFolders() bool {
	first := l.Folders()[0]
	return first != Root && first != Refused
}

// checkNew makes no folder for a table that cannot be, and takes over nobody's files.
func (l *Log) checkNew(ctx context.Context, name string) error {
	if l.checkPlace(name) != nil {
		return nil // widened says so
	}
	return l.checkNumbers(ctx, name)
}
