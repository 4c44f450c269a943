package pages

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"reflect"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/twg-io/twg/plugins/parquet/footer"
)

type sample struct {
	ID     [16]byte `parquet:"id,plain"`
	Topic  string   `parquet:"topic,dict"`
	Flag   *bool    `parquet:"flag,plain"`
	Small  int32    `parquet:"small,plain"`
	Float  float32  `parquet:"float,plain"`
	Double *float64 `parquet:"double,plain"`
	Text   *string  `parquet:"text,plain"`
	Never  *int64   `parquet:"never,plain"`
	List   []int64  `parquet:"list,list"`
}

var sampleSchema = parquet.SchemaOf(sample{})

const groupRows = 700

func samples() []sample {
	r, out := rand.New(rand.NewPCG(1, 2)), make([]sample, 2*groupRows+1)
	for i := range out {
		s := sample{ID: [16]byte{byte(r.Int()), byte(r.Int())}, Topic: strings.Repeat("topic", i/3%40), Small: int32(r.Uint32()), Float: r.Float32() - .5, List: []int64{}}
		if r.IntN(3) > 0 {
			s.Flag, s.Double, s.Text = new(r.IntN(2) == 0), new(r.NormFloat64()), new(strings.Repeat(fmt.Sprint(r.IntN(99)), r.IntN(9)))
		}
		for range r.IntN(3) + r.IntN(100)/99*300 { // some are longer than a page
			s.List = append(s.List, int64(r.Uint64()))
		}
		out[i] = s
	}
	return out
}

func got[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func codecOn(cores int, name string, level int) *Codec {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
	return got(NewCodec(name, level))
}

func write(to io.Writer, codec *Codec, rows []sample) error {
	w := NewWriter(to, sampleSchema, codec, 1<<10)
	for i, s := range rows {
		for _, v := range sampleSchema.Deconstruct(nil, &s) {
			w.Columns[v.Column()].add(v)
		}
		if (i+1)%groupRows == 0 {
			if err := w.EndRowGroup(); err != nil {
				return err
			}
		}
	}
	return w.Finish(&footer.Footer{Kind: footer.Data})
}

func fileOf(codec *Codec, rows []sample) *bytes.Reader {
	var b bytes.Buffer
	return bytes.NewReader(got(&b, write(&b, codec, rows)).Bytes())
}

func TestTheFileIsTheSameOnAnyNumberOfCores(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	rows := samples()
	for _, name := range Compressions {
		first := fileOf(codecOn(1, name, 1), rows)
		if !reflect.DeepEqual(got(parquet.Read[sample](first, first.Size())), rows) {
			t.Errorf("%s: other rows are read than were written", name)
		}
		if err := footer.CheckBody(first, first.Size()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, cores := range []int{1, 2, 16} {
			runtime.GOMAXPROCS(cores)
			if !reflect.DeepEqual(fileOf(codecOn(cores, name, 1), rows), first) {
				t.Errorf("%s: the file differs on %d cores", name, cores)
			}
		}
	}
}

func TestTheFooterAgreesWithParquetGo(t *testing.T) {
	var theirs bytes.Buffer
	if err := parquet.Write(&theirs, samples(), parquet.MaxRowsPerRowGroup(groupRows), parquet.DataPageVersion(1)); err != nil {
		t.Fatal(err)
	}
	summary := func(r *bytes.Reader) (out string) {
		for _, g := range got(parquet.OpenFile(r, r.Size())).Metadata().RowGroups {
			for _, c := range g.Columns {
				m, s := c.MetaData, c.MetaData.Statistics
				out += fmt.Sprintf("%d %d %v %v %v %d %d %q %q\n", g.Ordinal, g.NumRows, m.PathInSchema, m.Type, m.Encoding, m.NumValues, s.NullCount, s.MinValue, s.MaxValue)
			}
		}
		return out
	}
	if have, want := summary(fileOf(nil, samples())), summary(bytes.NewReader(theirs.Bytes())); have != want {
		t.Errorf("have\n%s\nwant\n%s", have, want)
	}
}

func TestTheOffsetIndexFindsRows(t *testing.T) {
	rows := samples()
	file := fileOf(nil, rows)
	for at := 0; at < len(rows); at += 97 {
		r, one := parquet.NewGenericReader[sample](file), make([]sample, 1)
		err := r.SeekToRow(int64(at))
		if n, _ := r.Read(one); err != nil || n != 1 || !reflect.DeepEqual(one[0], rows[at]) {
			t.Fatalf("row %d: %+v, %v", at, one[0], err)
		}
	}
}

type smallDisk struct{ left int64 }

func (d *smallDisk) Write(b []byte) (int, error) {
	if d.left -= int64(len(b)); d.left < 0 {
		return 0, syscall.ENOSPC
	}
	return len(b), nil
}

func TestAFullDiskIsReportedAndSpoilsNoOtherFile(t *testing.T) {
	codec, rows := codecOn(16, "snappy", 1), samples()
	want := fileOf(codec, rows)
	for _, left := range []int64{0, want.Size() / 2, want.Size() - 1} {
		if err := write(&smallDisk{left}, codec, rows); !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("after %d bytes: %v", left, err)
		}
		if !reflect.DeepEqual(fileOf(codec, rows), want) {
			t.Errorf("after %d bytes: the next file differs", left)
		}
	}
}

func TestBoundsHideNoRow(t *testing.T) {
	double, minusZero := parquet.Leaf(parquet.DoubleType), math.Copysign(0, -1)
	for name, c := range map[string]struct {
		node      parquet.Node
		values    []any
		low, high any
	}{
		"NaN":        {double, []any{1.0, math.NaN(), 2.0}, nil, nil},
		"short NaN":  {parquet.Leaf(parquet.FloatType), []any{float32(math.NaN()), float32(1)}, nil, nil},
		"zero":       {double, []any{0.0}, minusZero, 0.0},
		"minus zero": {double, []any{minusZero}, minusZero, 0.0},
		"long text":  {parquet.String(), []any{"a", strings.Repeat("z", maxBoundBytes+1), "b"}, nil, nil},
		"decimal":    {parquet.Decimal(0, 38, parquet.FixedLenByteArrayType(16)), []any{[16]byte{1}, [16]byte{255}, [16]byte{}}, [16]byte{255}, [16]byte{1}},
	} {
		for _, pageBytes := range []int{1, 1 << 10} {
			s := statisticsOf(c.node, pageBytes, c.values)
			if !bytes.Equal(s.MinValue, parquet.ValueOf(c.low).Bytes()) || !bytes.Equal(s.MaxValue, parquet.ValueOf(c.high).Bytes()) {
				t.Errorf("%s, pages of %d bytes: from %x to %x", name, pageBytes, s.MinValue, s.MaxValue)
			}
		}
	}
}

func statisticsOf(node parquet.Node, pageBytes int, values []any) format.Statistics {
	w := NewWriter(io.Discard, parquet.NewSchema("", parquet.Group{"c": node}), nil, pageBytes)
	for _, v := range values {
		w.Columns[0].add(parquet.ValueOf(v))
	}
	return got(w, w.EndRowGroup()).groups[0].Columns[0].MetaData.Statistics
}

func TestAColumnHasBoundsInAllRowGroupsOrNone(t *testing.T) {
	long := strings.Repeat("z", maxBoundBytes+1)
	for name, c := range map[string]struct {
		node    parquet.Node
		groups  []any
		bounded int
	}{
		"NaN":        {parquet.Leaf(parquet.DoubleType), []any{1.0, math.NaN(), 2.0}, 0},
		"long text":  {parquet.String(), []any{long, "a"}, 0},
		"empty text": {parquet.String(), []any{"", "a"}, 2},
		"only nulls": {parquet.String(), []any{"a", nil}, 1},
	} {
		if n := boundedGroups(c.node, c.groups); n != c.bounded {
			t.Errorf("%s: %d row groups have bounds, want %d", name, n, c.bounded)
		}
	}
}

// boundedGroups writes a row group for each value.
func boundedGroups(node parquet.Node, values []any) (n int) {
	var file bytes.Buffer
	w := NewWriter(&file, parquet.NewSchema("", parquet.Group{"c": parquet.Optional(node)}), nil, 1<<10)
	for _, v := range values {
		if v == nil {
			w.Columns[0].Null(0, 0)
		} else {
			w.Columns[0].add(parquet.ValueOf(v).Level(0, 1, 0))
		}
		got(w, w.EndRowGroup())
	}
	got(w, w.Finish(&footer.Footer{Kind: footer.Data}))
	for _, g := range got(parquet.OpenFile(bytes.NewReader(file.Bytes()), int64(file.Len()))).Metadata().RowGroups {
		if g.Columns[0].MetaData.Statistics.MaxValue != nil {
			n++
		}
	}
	return n
}
