package sink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/ingest"
	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/sdk"
)

// target is a table that a session writes to.
type target struct {
	name     string
	setting  string // that names it
	contract sdk.Contract
	shape    encode.Shape // without columns for values, which are sent as they are
	width    int          // the number of streams

	columns []delta.Column
	layout  *encode.Layout
	streams []*ingest.Stream
}

// targets has the table for refused records last.
func (s *settings) targets() (out []*target) {
	add := func(name string, c sdk.Contract, shape encode.Shape) {
		out = append(out, &target{name: strings.ToLower(name), setting: "table", contract: c, shape: shape, width: s.Streams})
	}
	switch s.Rows {
	case valueRows:
		add(s.Table, sdk.Contract{}, encode.Shape{})
	case rawRows:
		add(s.Table, sdk.Contract{}, encode.Raw())
	}
	for _, c := range s.contracts {
		add(strings.ReplaceAll(s.Table, "{contract}", c.Name), c, encode.Typed(c))
	}
	if s.RefusedTable != "" {
		out = append(out, &target{name: strings.ToLower(s.RefusedTable), setting: "refused_table", shape: encode.Refused(), width: 1})
	}
	return out
}

func (t *target) keepsRefused() bool { return t.setting == "refused_table" }

// bind compares the table with what it will get.
func (t *target) bind(ctx context.Context, set *settings, ws *workspace.Client) (err error) {
	ctx, cancel := context.WithTimeout(ctx, set.ConnectTimeout)
	defer cancel()
	switch t.columns, err = ws.Columns(ctx, t.name); {
	case errors.Is(err, workspace.ErrNoTable) && t.shape.Columns != nil:
		return fmt.Errorf("%w; create it with: %s", err, t.shape.Table(t.name).SQL())
	case errors.Is(err, workspace.ErrNoTable):
		return fmt.Errorf("%w; create it with a column for each member of the values", err)
	case err != nil || t.shape.Columns == nil:
		return err
	}
	if t.layout, err = t.shape.Bind(t.columns, encode.Encoding(set.Encoding)); err != nil {
		return t.misfit(err)
	}
	return nil
}

func (t *target) misfit(diff error) error {
	if t.contract.Name == "" {
		return sdk.Errorf(sdk.KindFatal, "", "it cannot hold whole records: %w. Alter the table", diff)
	}
	return sdk.Errorf(sdk.KindFatal, "", "it differs from contract %q: %w. Alter the table or the contract", t.contract.Name, diff)
}

func (t *target) open(ctx context.Context, set *settings, ws *workspace.Client, network workspace.Network) error {
	err := t.bind(ctx, set, ws)
	transport := &ingest.Ephemeral{Endpoint: set.endpoint, Network: network, Token: ws.WriteToken(t.name), Table: t.name}
	if t.layout != nil {
		transport.Descriptor, err = t.layout.Descriptor()
	}
	if err != nil {
		return err
	}
	return t.openStreams(ctx, set, sameTable{Transport: transport, target: t, ws: ws})
}

// openStreams opens all at once. After an error, t has those that did open.
func (t *target) openStreams(ctx context.Context, set *settings, transport sameTable) error {
	opt := ingest.Options{Name: "table " + t.name, MaxBytes: int(set.FlightBytes), MaxMessages: set.FlightMessages,
		ConnectTimeout: set.ConnectTimeout, AckTimeout: set.AckTimeout, Retries: set.Retries}
	streams, errs := make([]*ingest.Stream, t.width), make([]error, t.width)
	var wg sync.WaitGroup
	for i := range streams {
		wg.Go(func() { streams[i], errs[i] = ingest.Open(ctx, new(transport), opt) })
	}
	wg.Wait()
	t.streams = slices.DeleteFunc(streams, func(s *ingest.Stream) bool { return s == nil })
	return cmp.Or(errs...)
}

// streamFor spreads a topic's partitions evenly, and keeps each one in order.
func (t *target) streamFor(s sdk.Stream) *ingest.Stream {
	return t.streams[(crc32.ChecksumIEEE([]byte(s.Topic+s.Incarnation))+uint32(s.Partition))%uint32(len(t.streams))]
}

// sameTable reconnects only to the columns that the queued rows were encoded for.
// Otherwise an altered table would look like a run of bad records.
type sameTable struct {
	ingest.Transport
	target *target
	ws     *workspace.Client
	again  bool
}

func (s *sameTable) Connect(ctx context.Context) (ingest.Conn, error) {
	if s.again {
		columns, err := s.ws.Columns(ctx, s.target.name)
		if err != nil {
			return nil, err
		}
		if !reflect.DeepEqual(columns, s.target.columns) {
			return nil, sdk.Errorf(sdk.KindRetryable, "", "its columns have changed; the next session compares them again")
		}
	}
	s.again = true
	return s.Transport.Connect(ctx)
}
