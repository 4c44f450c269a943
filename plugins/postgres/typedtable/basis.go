package typedtable

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
)

// basis names the columns by which notes were made. A contract is usually edited between
// a refusal and its retry, and a retried row must be compared by the columns of that time.
type basis struct {
	key  []string
	time string
}

func (t *target) basis() basis { return basis{t.contract.PrimaryKey, t.contract.EventTime} }

// label is the first word of a note's key.
func (b basis) label() string { return url.Values{"key": b.key, "time": {b.time}}.Encode() }

// labelSQL is empty for a note from before there were labels.
const labelSQL = `case when key like 'key=% %' then split_part(key, ' ', 1) else '' end`

// basisOf takes a column that the contract no longer has for one that was renamed.
func (t *target) basisOf(label string) basis {
	b := t.basis()
	was, _ := url.ParseQuery(label) // what it cannot parse is left out
	if key := was["key"]; len(key) > 0 && !slices.ContainsFunc(key, func(name string) bool { return t.index(name) < 0 }) {
		b.key = key
	}
	if t.index(was.Get("time")) >= 0 {
		b.time = was.Get("time")
	}
	return b
}

// labelsOf goes through the notes only once, however many transactions a retry has.
func (w *Writer) labelsOf(ctx context.Context, t *target) (labels []string, err error) {
	if labels = w.labels[t.name]; labels != nil {
		return labels, nil
	}
	rows, _ := w.conn.Query(ctx, "select "+labelSQL+" from "+t.deleted+" union select $1 union select ''", t.basis().label())
	if labels, err = pgx.CollectRows(rows, pgx.RowTo[string]); err == nil {
		w.labels[t.name] = labels
	}
	return labels, err
}

// settles reports that rows with the same key in b have the same one now.
func (b basis) settles(now basis) bool {
	return !slices.ContainsFunc(now.key, func(name string) bool { return !slices.Contains(b.key, name) })
}

// doubt keeps rows refused: by today's key, the change that overtook them may be another row's.
func (k *work) doubt(overtaken map[row]bool, was basis, label string) {
	if k.doubts == nil {
		k.doubts = map[record]error{}
	}
	for r, is := range overtaken {
		if is {
			k.doubts[r.record()] = fmt.Errorf("a later record deleted or replaced it under the earlier primary key (%s). "+
				"Remove the refused records with that key that should stay out; to let a retry write all others, run: delete from %s where key_id = '%x' and starts_with(key, %s)",
				list(was.key, quote), r.target.deleted, keyID(r.textOf(was.key)), pgstore.Literal(label+" "))
		}
	}
}

// has is false for a delete that lacks a column of an earlier key.
func (r row) has(columns []string) bool {
	return !slices.ContainsFunc(columns, func(name string) bool { return r.values.Columns[r.target.index(name)].IsNull(r.i) })
}
