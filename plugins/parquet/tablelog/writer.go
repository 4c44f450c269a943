package tablelog

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

// Writer makes commits of the typed batches of one session. One goroutine at a time,
// but a Draft that is complete may be committed by another.
type Writer struct {
	log       *Log
	contracts []sdk.Contract
	naming    Naming
	opt       rawfile.Options

	tables map[route]string
	owners map[string]string // the contract of each table that was declared
	kept   *parts.Index      // the refused records, for retries
}

type route struct{ contract, topic string }

// NewWriter returns a writer. Without a naming, an only contract has the directory
// itself, and several have a folder each.
func (l *Log) NewWriter(contracts []sdk.Contract, naming Naming, opt rawfile.Options) *Writer {
	if naming == "" && (len(contracts) > 1 || l.hasFolders()) {
		naming = byContract
	}
	return &Writer{log: l, contracts: contracts, naming: naming, opt: opt, tables: map[route]string{}, owners: map[string]string{}}
}

// Check says whether the contracts fit the tables that are there. It changes nothing.
func (w *Writer) Check(ctx context.Context) error {
	err := w.eachKnown(func(name string, c *sdk.Contract) error {
		_, err := w.log.widened(name, c)
		return err
	})
	if err != nil {
		return err
	}
	return w.checkPositions(ctx)
}

// Prepare makes and widens the tables before rows need them, and tries whether refused
// records can be kept.
func (w *Writer) Prepare(ctx context.Context) error {
	if err := w.Check(ctx); err != nil {
		return err
	}
	if err := w.eachKnown(func(name string, c *sdk.Contract) error { return w.declare(ctx, name, c) }); err != nil {
		return err
	}
	folder, err := w.log.Folder(Refused)
	if err != nil {
		return err
	}
	w.kept = &parts.Index{Folder: folder}
	return folder.SyncAnew()
}

func (w *Writer) eachKnown(f func(string, *sdk.Contract) error) error {
	for _, c := range w.contracts {
		for _, name := range w.naming.Known(&c) {
			if err := f(name, &c); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Writer) declare(ctx context.Context, name string, c *sdk.Contract) error {
	if owner, taken := w.owners[name]; taken && owner != c.Name {
		return sdk.Errorf(sdk.KindFatal, "", "contracts %q and %q would share the table %q: put {contract} into the setting table", owner, c.Name, name)
	} else if taken {
		return nil
	}
	if err := w.log.declare(ctx, name, c); err != nil {
		return err
	}
	w.owners[name] = c.Name
	return nil
}

func (w *Writer) tableOf(ctx context.Context, c *sdk.Contract, topic string) (string, error) {
	if name, ok := w.tables[route{c.Name, topic}]; ok {
		return name, nil
	}
	name := w.naming.of(c.Name, topic)
	if err := w.declare(ctx, name, c); err != nil {
		return "", err
	}
	w.tables[route{c.Name, topic}] = name
	return name, nil
}

// Batch is a typed batch whose rows were opened.
type Batch struct {
	*sdk.Batch
	tables []*table.Rows
}

// Read opens b's rows.
func (w *Writer) Read(b *sdk.Batch) (Batch, error) {
	tables, err := table.Open(w.contracts, b)
	return Batch{b, tables}, err
}

func (w *Writer) refusedRecord(b Batch, s sdk.Stream, r sdk.Refusal) *sdk.RefusedRecord {
	out := &sdk.RefusedRecord{ID: b.ID(r.Row), Stream: s, RefusedAt: time.Now(), Contract: r.Contract, Reason: r.Reason, Rule: r.Rule, Detail: r.Detail}
	if i := slices.IndexFunc(w.contracts, func(c sdk.Contract) bool { return c.Name == r.Contract }); i >= 0 {
		out.Version = w.contracts[i].Version
	}
	b.Frame.Record(r.Row, &out.Record)
	return out
}
