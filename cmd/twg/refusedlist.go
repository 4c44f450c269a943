package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

type refusedListCmd struct {
	refusedFlags
	refusedFilter
	Limit uint `help:"List at most this many records; 0: all. All are counted." default:"50"`
}

// refusedList is what twg refused list --json prints.
type refusedList struct {
	Total   int64          `json:"total"`
	Causes  []*causeCount  `json:"causes"`
	Records []refusedEntry `json:"records"`
	byCause map[refusalCause]*causeCount
}

type refusalCause struct {
	Pipeline string `json:"pipeline"`
	Sink     string `json:"sink"`
	Contract string `json:"contract"`
	Reason   string `json:"reason"`
	Rule     string `json:"rule"`
}

type causeCount struct {
	refusalCause
	Records int64     `json:"records"`
	Latest  time.Time `json:"latest"`
}

func (c *refusedListCmd) Run(ctx context.Context, a *app) error {
	a.offline = true
	l := refusedList{Causes: []*causeCount{}, Records: []refusedEntry{}, byCause: map[refusalCause]*causeCount{}}
	a, err := c.eachSink(ctx, a, c.refusedFilter, func(k refusedStore, q sdk.RefusedQuery) error {
		return k.list(ctx, q, func(r *sdk.RefusedRecord) error { l.add(k.entry(r), c.Limit); return nil })
	})
	if err != nil {
		return err
	}
	slices.SortStableFunc(l.Causes, func(a, b *causeCount) int { return cmp.Compare(b.Records, a.Records) })
	if c.JSON {
		return writeJSON(a, l)
	}
	_, err = io.WriteString(a.stdout, l.text(c.refusedFilter != refusedFilter{}))
	return err
}

func (l *refusedList) add(e refusedEntry, limit uint) {
	if l.Total++; limit == 0 || uint(len(l.Records)) < limit {
		l.Records = append(l.Records, e)
	}
	cause := refusalCause{e.Pipeline, e.Sink, e.Contract, e.Reason, e.Rule}
	n := l.byCause[cause]
	if n == nil {
		n = &causeCount{refusalCause: cause}
		l.byCause[cause], l.Causes = n, append(l.Causes, n)
	}
	if n.Records++; e.RefusedAt.After(n.Latest) {
		n.Latest = e.RefusedAt
	}
}

func (l *refusedList) text(filtered bool) string {
	switch {
	case l.Total == 0 && filtered:
		return "No refused record matches.\n"
	case l.Total == 0:
		return "No refused records.\n"
	}
	var b strings.Builder
	l.writeRecords(&b)
	fmt.Fprintf(&b, "\n%s:\n\n", groupedCount(l.Total, "refused record"))
	l.writeCauses(&b)
	b.WriteString("\nSee one with twg refused show FILE RECORD. Once the cause is mended, run twg refused retry FILE.\n")
	return b.String()
}

func (l *refusedList) writeRecords(b *strings.Builder) {
	t := table(b, "record", "sink", "reason", "rule", "detail")
	for _, e := range l.Records {
		t.row(e.place(), e.Sink, e.Reason, orDash(e.Rule), e.Detail)
	}
	t.w.Flush()
	if more := l.Total - int64(len(l.Records)); more > 0 {
		fmt.Fprintf(b, "  and %s more (--limit 0 lists all)\n", grouped(more))
	}
}

func (l *refusedList) writeCauses(b *strings.Builder) {
	t := table(b, "records", "pipeline", "sink", "contract", "reason", "rule", "latest")
	for _, c := range l.Causes {
		t.row(grouped(c.Records), c.Pipeline, c.Sink, c.Contract, c.Reason, orDash(c.Rule), c.Latest.Format(time.RFC3339))
	}
	t.w.Flush()
}
