package trail

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// ReadCases returns the refused records that the trail knows of.
func (t Trail) ReadCases(ctx context.Context, from sdk.TableReader) (Cases, error) {
	cases := Cases{}
	return cases, t.read(ctx, from, sdk.TableQuery{NotNull: "record_id"}, func(e *Entry) {
		if isRecord(e) {
			cases.Note(e)
		}
	})
}

// ReadCounts calls f for the counts that were recorded from a time on.
func (t Trail) ReadCounts(ctx context.Context, from sdk.TableReader, since time.Time, f func(*Entry)) error {
	return t.read(ctx, from, sdk.TableQuery{NotNull: "records", Since: since}, func(e *Entry) {
		if isCount(e) && !e.RecordedAt.Before(since) {
			f(e)
		}
	})
}

func (t Trail) read(ctx context.Context, from sdk.TableReader, q sdk.TableQuery, f func(*Entry)) error {
	columns := slices.DeleteFunc(slices.Clone(t.columns()), func(c column) bool { return c.read == nil })
	q.Contract = t.Contract().Name
	for _, c := range columns {
		q.Columns = append(q.Columns, c.name)
	}
	return from.ReadTable(ctx, q, func(values []string) error {
		e, err := parse(columns, values)
		if err == nil && e.Pipeline == t.Pipeline {
			f(e)
		}
		return err
	})
}

func parse(columns []column, values []string) (*Entry, error) {
	e := &Entry{}
	for i, c := range columns {
		if values[i] == "" {
			continue
		}
		if err := c.read(values[i], e); err != nil {
			return nil, fmt.Errorf("column %s: %w", c.name, err)
		}
	}
	return e, nil
}
