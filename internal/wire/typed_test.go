package wire

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

var (
	someContracts = []sdk.Contract{{Name: "n", Version: "v", Doc: "d", PrimaryKey: []string{"a"}, EventTime: "b", Topics: []string{"\xff"}, Columns: []sdk.Column{
		{Name: "a", Doc: "x", Type: sdk.Type{Kind: sdk.TypeList, Elem: &sdk.Type{Kind: sdk.TypeDecimal, Precision: 9, Scale: 2}}},
		{Name: "b", Nullable: true, Escapable: true, Type: sdk.Type{Kind: sdk.TypeStruct, Fields: []sdk.Column{{Name: "c", Type: sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Seconds, Local: true}}}}},
	}}}
	typedCaps = sdk.Capabilities{Durable: true, Shapes: []sdk.Shape{sdk.ShapeTable}, Upserts: true, KeepsRefused: true}
)

// tableSink shows what it is given to a test, which answers for it.
type tableSink struct {
	describedPlugin
	got     chan any
	refused sdk.RefusedRecord
}

func (s *tableSink) Configure(set sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	s.got <- set.Contracts()
	return typedCaps, nil
}

func (s *tableSink) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	s.got <- ses
	return s, nil
}

func (s *tableSink) Write(_ context.Context, b *sdk.Batch) error { s.got <- b; return nil }
func (s *tableSink) Close(context.Context) error                 { return nil }

func (s *tableSink) ListRefused(_ context.Context, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	s.got <- q
	return errors.Join(f(&s.refused), errors.New("the disk broke"))
}

func (s *tableSink) dial(t *testing.T) sdk.Sink {
	s.kind, s.got = sdk.KindSink, make(chan any, 1)
	c := clientOf(t, s)
	caps, diags, err := c.Configure(t.Context(), sdk.NewSettings(nil).WithContracts(someContracts))
	if got := <-s.got; err != nil || len(diags) > 0 || !reflect.DeepEqual(caps, typedCaps) || !reflect.DeepEqual(got, someContracts) {
		t.Fatalf("%v, %v, capabilities %+v, contracts %+v", err, diags, caps, got)
	}
	return c.Sink(caps)
}

// The sizes mix parts that are copied with parts that are lent, and pass the credit.
func TestTypedBatchesArriveWholeAndAreFreedBeforeTheirReceipts(t *testing.T) {
	s := &tableSink{}
	ses, receipts, _ := sessionFor(1)
	w, err := s.dial(t).Open(t.Context(), ses)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { w.Close(ended()) })
	report := (<-s.got).(sdk.Session).Report
	for i, sizes := range [][3]int{{0, 8, 8}, {0, sdk.SinkCredit, 8}, {5000, 2000, 9000}} {
		b, freed := batchOf(t, orders, 0, 3, sizes[0]), make(chan struct{})
		b.Seq, b.Free = uint64(i+1), func() { close(freed) }
		b.Typed = &sdk.Typed{Whole: i == 1, Retry: i == 2, Refused: []sdk.Refusal{{Row: 2, Contract: "a", Reason: sdk.RefusedByCheck, Rule: "r", Detail: "why"}},
			Tables: []sdk.TableRows{{Contract: "a", Arrow: bytes.Repeat([]byte{1}, sizes[1])}, {Contract: "b", Arrow: bytes.Repeat([]byte{2}, sizes[2])}}}
		if err := w.Write(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		got := receive(t, s.got, "batch").(*sdk.Batch)
		if !reflect.DeepEqual(got.Typed, b.Typed) || !bytes.Equal(got.Frame.Bytes(), b.Frame.Bytes()) || got.Bytes() != int64(b.Frame.Len()+sizes[1]+sizes[2]+3) {
			t.Fatalf("sizes %v: another batch arrived", sizes)
		}
		receive(t, freed, "release")
		r := sdk.AllDurable(1, got)
		r.Outcomes[0].Kept = []int64{1}
		report(r)
		if kept := receive(t, receipts, "receipt").Outcomes[0].Kept; !slices.Equal(kept, []int64{1}) {
			t.Fatalf("kept: %v", kept)
		}
	}
}

func TestAListOfRefusedRecordsThatBreaksOffIsAnError(t *testing.T) {
	at := time.UnixMicro(1234567).UTC()
	s := &tableSink{refused: sdk.RefusedRecord{ID: [16]byte{1}, Stream: people, RefusedAt: at, Contract: "c", Version: "v", Reason: sdk.RefusedBySink, Rule: "r", Detail: "d",
		Record: frame.Record{Position: 4, TimestampMS: 5, Value: []byte{}, Headers: []frame.Header{{Name: "h"}}}}}
	q := sdk.RefusedQuery{ID: [16]byte{1}, Contract: "c", Topic: "\xff", Reason: sdk.RefusedBySink, Rule: "r", Since: at}
	var got sdk.RefusedRecord
	err := s.dial(t).(sdk.RefusedLister).ListRefused(t.Context(), q, func(r *sdk.RefusedRecord) error { got = *r; return nil })
	if asked := <-s.got; err == nil || asked != q || !reflect.DeepEqual(got, s.refused) {
		t.Fatalf("%v; asked %+v, got %+v", err, asked, got)
	}
}

// featureless is a plugin that knows no features.
type featureless struct {
	twgpb.UnimplementedPluginServer
	shapes []string
}

func (p featureless) Configure(context.Context, *twgpb.ConfigureRequest) (*twgpb.ConfigureResponse, error) {
	return &twgpb.ConfigureResponse{Capabilities: &twgpb.Capabilities{Shapes: p.shapes}}, nil
}

func TestAPluginWithoutTheFeatureGetsNoTypedBatch(t *testing.T) {
	for _, shapes := range [][]string{{"raw", "table"}, {"table"}} {
		c := &Client{conn: serveFor(t, func(g grpc.ServiceRegistrar) {
			twgpb.RegisterPluginServer(g, featureless{shapes: shapes})
			twgpb.RegisterSinkServer(g, sinkServer{s: NewServer(softSink{}, Options{}), sink: softSink{}})
		})}
		caps, diags, err := c.Configure(t.Context(), sdk.NewSettings(nil).WithContracts(someContracts))
		if err != nil || diags.HasErrors() != (len(shapes) == 1) || caps.Typed() != diags.HasErrors() {
			t.Fatalf("shapes %v: %v, %v", shapes, err, diags)
		}
		ses, _, _ := sessionFor(1)
		w, err := c.Sink(caps).Open(t.Context(), ses)
		if err != nil {
			t.Fatal(err)
		}
		b := batchOf(t, orders, 0, 1, 1)
		b.Seq, b.Typed = 1, &sdk.Typed{}
		if err := w.Write(t.Context(), b); sdk.KindOf(err) != sdk.KindFatal {
			t.Errorf("shapes %v: a typed batch gave %v", shapes, err)
		}
		w.Close(ended())
	}
}

func TestImpossibleTypedMessagesAreRefused(t *testing.T) {
	batch := func(typed *twgpb.Typed) error {
		_, err := fromSinkBatch(&twgpb.SinkBatch{Shape: twgpb.Shape_SHAPE_TABLE, Typed: typed})
		return err
	}
	kept := func(kind sdk.OutcomeKind, position int64) error {
		return checkOutcome(1, placed{0, sdk.Outcome{Next: 2, Kind: kind, Kept: []int64{position}}})
	}
	for name, err := range map[string]error{
		"rows beyond the payload":  batch(&twgpb.Typed{Tables: []*twgpb.TableRows{{Length: 1}}}),
		"a refusal without a row":  batch(&twgpb.Typed{Refused: []*twgpb.Refusal{{}}}),
		"kept outside of the span": kept(sdk.Durable, 2),
		"kept and not written":     kept(sdk.Retryable, 1),
	} {
		if !errors.Is(err, ErrProtocol) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
