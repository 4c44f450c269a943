package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/cmd/twg/top"
	"github.com/twg-io/twg/host/admin"
	"github.com/twg-io/twg/host/admin/view"
	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/sdk"
)

// mostCounted bounds how many refused records status reads to count them.
const mostCounted = 10_000

// typedStatus is what twg status adds for a pipeline with contracts.
type typedStatus struct {
	// KeptRefused is how many refused records a typed gating sink keeps, up to mostCounted.
	KeptRefused *int64 `json:"kept_refused,omitempty"`
	// The rest comes from the running host; NoHost says why it is missing.
	Tables    []view.Table    `json:"tables,omitempty"`
	Contracts []view.Contract `json:"contracts,omitempty"`
	Positions []view.Stream   `json:"positions,omitempty"`
	NoHost    string          `json:"no_host,omitempty"`
}

func (s *typedStatus) ask(ctx context.Context, f *storeFile, p *checkedPipeline, wanted func(sdk.Stream) bool) error {
	if len(p.Contracts) == 0 {
		return nil
	}
	running, err := askHost(ctx, f.config.Admin, p.Name)
	s.Tables, s.Contracts, s.NoHost = running.Tables, running.Contracts, errorText(err)
	if !p.gate().typed() {
		return nil
	}
	s.Positions = slices.DeleteFunc(running.Streams, func(x view.Stream) bool { return !wanted(sdk.Stream{Topic: x.Topic, Partition: x.Partition}) })
	return s.countRefused(ctx, f, p, wanted)
}

func askHost(ctx context.Context, c *config.Admin, pipeline string) (view.Pipeline, error) {
	if c == nil {
		return view.Pipeline{}, errors.New("the file has no admin block")
	}
	look, err := top.NewClient(admin.Name(c.Network, c.Address), c.Token).Look(ctx)
	if err != nil {
		return view.Pipeline{}, err
	}
	if i := slices.IndexFunc(look.Host.Pipelines, func(p view.Pipeline) bool { return p.Name == pipeline }); i >= 0 {
		return look.Host.Pipelines[i], nil
	}
	return view.Pipeline{}, errors.New("the host that answers does not run this pipeline")
}

func (s *typedStatus) countRefused(ctx context.Context, f *storeFile, p *checkedPipeline, wanted func(sdk.Stream) bool) error {
	if !listsRefused(p.gate()) {
		return nil
	}
	s.KeptRefused = new(int64)
	return refusedStore{f, p, p.gate()}.list(ctx, sdk.RefusedQuery{}, func(r *sdk.RefusedRecord) error {
		if wanted(r.Stream) {
			*s.KeptRefused++
		}
		if *s.KeptRefused == mostCounted {
			return errEnough
		}
		return nil
	})
}

func (s typedStatus) write(b *strings.Builder) {
	s.writePositions(b)
	lines := append(outcomeLines(s.Tables), driftLines(s.Contracts)...)
	if len(lines) > 0 {
		fmt.Fprintf(b, "\nSince the host started:\n  %s\n", strings.Join(lines, "\n  "))
	}
	if s.NoHost != "" {
		b.WriteByte('\n')
		paragraph(b, "", "Outcomes, new fields and newer schemas are known to a running host only, and none was reached: "+s.NoHost)
	}
	switch n := s.KeptRefused; {
	case n == nil:
	case *n == mostCounted:
		fmt.Fprintf(b, "\nThe sink keeps %s refused records or more (twg refused list).\n", grouped(*n))
	default:
		fmt.Fprintf(b, "\nThe sink keeps %s (twg refused list).\n", groupedCount(*n, "refused record"))
	}
}

func (s typedStatus) writePositions(b *strings.Builder) {
	if len(s.Positions) == 0 {
		return
	}
	b.WriteByte('\n')
	t := table(b, "stream", "first hole", "lag")
	for _, x := range s.Positions {
		t.row(fmt.Sprintf("%s/%d", x.Topic, x.Partition), ifKnown(x.Frontier), ifKnown(x.Lag))
	}
	t.w.Flush()
}

func ifKnown(n int64) string {
	if n < 0 {
		return "-"
	}
	return grouped(n)
}
