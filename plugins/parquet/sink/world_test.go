package sink

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/merge"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table/tabletest"
)

// world is a directory in memory that several processes share. In a typed one, even
// positions are rows of table a, odd ones of b, and multiples of 3 are refused until retried.
type world struct {
	t     testing.TB
	mem   *disk.Mem
	typed bool
}

func column(name string, kind sdk.TypeKind) sdk.Column {
	return sdk.Column{Name: name, Type: sdk.Type{Kind: kind}}
}

var (
	contractA    = sdk.Contract{Name: "a", Version: "v1", Columns: []sdk.Column{column("n", sdk.TypeInt64)}, Topics: []string{"orders"}}
	contractB    = sdk.Contract{Name: "b", Version: "v1", Columns: contractA.Columns, Topics: contractA.Topics}
	worldFolders = []string{"", "a/", "b/", "_log/", "_refused/"}
)

func got[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (w world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w world) dir(folder string) disk.Dir {
	if folder == "" {
		return w.mem.Dir()
	}
	return got(w.mem.Dir().Sub(strings.TrimSuffix(folder, "/")))
}

func (w world) names(folder string) []string {
	return slices.Sorted(slices.Values(got(w.dir(folder).List())))
}

func (w world) clone(t testing.TB) world {
	out := world{t, disk.NewMem(), w.typed}
	for _, folder := range worldFolders {
		for _, name := range w.names(folder) {
			out.mem.Put(folder+name, w.mem.Bytes(folder+name))
		}
	}
	return out
}

// visible lists the positions that readers of *.parquet find, sorted.
func (w world) visible() (out []int64) {
	type row struct {
		Raw   int64 `parquet:"position"`
		Typed int64 `parquet:"n,optional"`
	}
	for _, folder := range worldFolders {
		for _, r := range readAll[row](w, folder) {
			out = append(out, r.Raw+r.Typed)
		}
	}
	slices.Sort(out)
	return out
}

func readAll[T any](w world, folder string) (out []T) {
	for _, name := range w.names(folder) {
		if b := w.mem.Bytes(folder + name); strings.HasSuffix(name, ".parquet") {
			out = append(out, got(parquet.Read[T](bytes.NewReader(b), int64(len(b))))...)
		}
	}
	return out
}

// actor is a process. Unless it is nil, step runs before each of its steps in the directory.
type actor struct {
	world
	*Sink
	process *disk.MemDir
	step    func(op string)
}

func (w world) start() *actor {
	if w.typed {
		return w.startWith(`,"mode":"append"`, contractA, contractB)
	}
	return w.startWith("")
}

func (w world) startWith(settings string, contracts ...sdk.Contract) *actor {
	a := &actor{world: w, process: w.mem.Dir()}
	a.Sink = NewOn(func(string, bool) (disk.Dir, error) { return steppedDir{a.process, a}, nil })
	if _, diags := a.Configure(sdk.NewSettings([]byte(`{"dir":"mem","compression":"none"` + settings + "}")).WithContracts(contracts)); diags.HasErrors() {
		w.t.Fatal(diags)
	}
	return a
}

type steppedDir struct {
	disk.Dir
	actor *actor
}

func (d steppedDir) before(op string) disk.Dir {
	if d.actor.step != nil {
		d.actor.step(op)
	}
	return d.Dir
}

func (d steppedDir) Open(name string) (disk.Reader, error) { return d.before("open").Open(name) }
func (d steppedDir) Sync() error                           { return d.before("sync").Sync() }

func (d steppedDir) Remove(name string) error {
	if linklog.IsTemp(name) {
		return d.Dir.Remove(name)
	}
	return d.before("remove").Remove(name)
}

func (d steppedDir) Link(from, to string) error {
	if linklog.IsTemp(to) {
		return d.Dir.Link(from, to)
	}
	defer d.before("linked")
	return d.before("link").Link(from, to)
}

func (d steppedDir) Sub(name string) (disk.Dir, error) {
	sub, err := d.Dir.Sub(name)
	return steppedDir{sub, d.actor}, err
}

// at has f run before the actor's kth step from now, of those that count.
func (a *actor) at(k int, counts func(op string) bool, f func()) (reached *bool) {
	reached = new(bool)
	a.step = func(op string) {
		if counts(op) {
			if k--; k == -1 {
				*reached = true
				f()
			}
		}
	}
	return reached
}

// send has one batch made durable in a session of its own.
func (a *actor) send(b *sdk.Batch) error {
	var outcome sdk.Outcome
	session, err := a.Open(context.Background(), sdk.Session{ID: 1, Report: func(r sdk.Receipt) { outcome = r.Outcomes[0] }, Fail: func(error) {}})
	if err != nil {
		return err
	}
	b.Seq = 1
	if err := cmp.Or(lend(session, b), session.Close(context.Background())); err != nil || outcome.Kind == sdk.Durable {
		return err
	}
	return fmt.Errorf("%s: %s", outcome.Kind, outcome.Reason)
}

func (w world) convert(b *sdk.Batch, refuse func(position int64) bool) *sdk.Batch {
	if !w.typed {
		return b
	}
	b.Typed = &sdk.Typed{}
	var clean [2][]tabletest.Row
	for i := range b.Frame.NumRecords() {
		if p := b.Frame.Position(i); refuse(p) {
			b.Typed.Refused = append(b.Typed.Refused, sdk.Refusal{Row: i, Contract: "a", Reason: sdk.RefusedByCheck, Rule: "n", Detail: "no good"})
		} else {
			clean[p%2] = append(clean[p%2], tabletest.Row{At: i, Values: []any{p}})
		}
	}
	b.Typed.Tables = []sdk.TableRows{tabletest.Rows(contractA, clean[0]...), tabletest.Rows(contractB, clean[1]...)}
	return b
}

func third(position int64) bool { return position%3 == 0 }

func (a *actor) write(from, next int64) error {
	return a.send(a.convert(full(a.t, streamA, sdk.Epoch{}, from, next), third))
}

// fill writes a file up to each of the positions.
func (a *actor) fill(positions ...int64) *actor {
	for i := range positions[1:] {
		a.must(a.write(positions[i], positions[i+1]))
	}
	return a
}

func (a *actor) retry(positions ...int64) error {
	var records []frame.Record
	for _, p := range positions {
		records = append(records, rec(p))
	}
	b := a.convert(batchOf(a.t, streamA, sdk.Epoch{}, positions[0], slices.Max(positions)+1, records...), func(int64) bool { return false })
	b.Typed.Retry = true
	return a.send(b)
}

// testMerge makes a file of 10 rows a large one.
var testMerge = merge.Options{Options: rawfile.Options{RowGroupRows: 8}, MaxRows: 40, MaxBytes: 1 << 30}

func (a *actor) merge() error {
	dir, _, err := a.open(context.Background())
	if err == nil {
		_, err = dir.Merge(context.Background(), testMerge)
	}
	return err
}

func (a *actor) refused(q sdk.RefusedQuery) (out []int64, err error) {
	err = a.ListRefused(context.Background(), q, func(r *sdk.RefusedRecord) error {
		out = append(out, r.Record.Position)
		return nil
	})
	return out, err
}

func (a *actor) replayed() (out []int64, err error) {
	_, err = a.Replay(context.Background(), sdk.Window{Stream: streamA, Next: 1 << 20}, func(b *sdk.Batch) error {
		for i := range b.Frame.NumRecords() {
			out = append(out, b.Frame.Position(i))
		}
		return nil
	})
	return out, err
}

// settled starts a new process, checks that each position that the directory then holds has
// exactly one outcome and no other has any, and returns these positions.
func (w world) settled() (held []int64, _ error) {
	a := w.start()
	session, err := a.Open(context.Background(), sdk.Session{})
	if err != nil {
		return nil, err
	}
	defer session.Close(context.Background())
	for _, i := range got(a.Held(context.Background(), []sdk.Stream{streamA}))[0].Set.Held() {
		held = append(held, count(i.From, i.Next)...)
	}
	if w.typed {
		return held, samePositions("rows and refused records", slices.Sorted(slices.Values(append(w.visible(), got(a.refused(sdk.RefusedQuery{}))...))), held)
	}
	return held, cmp.Or(samePositions("rows", w.visible(), held), samePositions("replayed", got(a.replayed()), held))
}

func (w world) holds(from, next int64) error {
	held, err := w.settled()
	return cmp.Or(err, samePositions("held", held, count(from, next)))
}

func samePositions(what string, have, want []int64) error {
	if !slices.Equal(have, want) {
		return fmt.Errorf("%s: %v, want %v", what, have, want)
	}
	return nil
}

func (w world) fails(err error, want string) {
	w.t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		w.t.Fatalf("%v, want an error with %q", err, want)
	}
}

func bothKinds(t *testing.T, f func(*testing.T, world)) {
	t.Run("raw", func(t *testing.T) { f(t, world{t, disk.NewMem(), false}) })
	t.Run("typed", func(t *testing.T) { f(t, world{t, disk.NewMem(), true}) })
}
