package main

import (
	"cmp"
	"slices"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/host/typed/trail"
	"github.com/twg-io/twg/sdk"
)

// auditReport is what twg audit --json prints of a pipeline.
type auditReport struct {
	Pipeline string           `json:"pipeline"`
	Sink     string           `json:"sink"`
	Since    time.Time        `json:"since,omitzero"`
	Outcomes []*auditOutcomes `json:"outcomes"`
	Causes   []*auditCause    `json:"causes"`
	caseCounts
	// Missing are positions that raw has or had, and the trail has not.
	Missing int64 `json:"missing"`
	// Unchecked says why the trail could not be compared with the other sinks.
	Unchecked string `json:"unchecked,omitempty"`

	query sdk.RefusedQuery
}

type contractVersion struct {
	Contract string `json:"contract"`
	Version  string `json:"contract_version"`
}

type auditOutcomes struct {
	contractVersion
	Clean    int64 `json:"clean"`
	Refused  int64 `json:"refused"`
	Filtered int64 `json:"filtered"`
}

type auditCause struct {
	contractVersion
	Reason string `json:"reason"`
	Rule   string `json:"rule"`
	caseCounts
	Latest time.Time `json:"latest"`
}

type caseCounts struct {
	Refused  int64 `json:"refused"`
	Resolved int64 `json:"resolved"`
	Open     int64 `json:"open"`
	// Held are those open records that only the trail has.
	Held int64 `json:"held"`
}

func (n *caseCounts) add(c trail.Case) {
	switch n.Refused++; {
	case c.Resolved:
		n.Resolved++
	case c.Held:
		n.Held++
	}
	n.Open = n.Refused - n.Resolved
}

// fits reports that nothing is wanted, or what there is.
func fits[T comparable](want, got T) bool { return cmp.Or(want, got) == got }

func (r *auditReport) noteStanding(l laneStanding) {
	for _, s := range l.streams {
		if fits(r.query.Topic, s.stream.Topic) {
			r.Missing += positions(s.missing) + positions(s.aside) + positions(s.lost)
		}
	}
}

func (r *auditReport) addCases(cases trail.Cases) {
	for id, c := range cases {
		q, k := &r.query, c.Cause.Value()
		if fits(q.ID, id) && fits(q.Contract, k.Contract) && fits(q.Topic, k.Stream.Topic) && fits(q.Reason, k.Reason) && fits(q.Rule, k.Rule) && !c.RefusedAt.Before(q.Since) {
			r.add(c)
			r.cause(k).note(c)
		}
	}
	slices.SortFunc(r.Causes, func(a, b *auditCause) int {
		return cmp.Or(cmp.Compare(b.Refused, a.Refused), slices.Compare([]string{a.Contract, a.Reason, a.Rule, a.Version}, []string{b.Contract, b.Reason, b.Rule, b.Version}))
	})
}

func (k *auditCause) note(c trail.Case) {
	if k.add(c); c.RefusedAt.After(k.Latest) {
		k.Latest = c.RefusedAt.UTC()
	}
}

func (r *auditReport) cause(k trail.Cause) *auditCause {
	v := contractVersion{k.Contract, k.Version}
	i := slices.IndexFunc(r.Causes, func(c *auditCause) bool {
		return c.contractVersion == v && c.Reason == string(k.Reason) && c.Rule == k.Rule
	})
	if i < 0 {
		i, r.Causes = len(r.Causes), append(r.Causes, &auditCause{contractVersion: v, Reason: string(k.Reason), Rule: k.Rule})
	}
	return r.Causes[i]
}

func (r *auditReport) addCount(e *trail.Entry) {
	if !fits(r.query.Contract, e.Contract) || !fits(r.query.Topic, e.Stream.Topic) {
		return
	}
	switch o := r.outcomes(contractVersion{e.Contract, e.Version}); e.Outcome {
	case typed.Clean:
		o.Clean += e.Records
	case typed.Refused:
		o.Refused += e.Records
	case typed.Filtered:
		o.Filtered += e.Records
	}
}

func (r *auditReport) outcomes(v contractVersion) *auditOutcomes {
	i := slices.IndexFunc(r.Outcomes, func(o *auditOutcomes) bool { return o.contractVersion == v })
	if i < 0 {
		i, r.Outcomes = len(r.Outcomes), append(r.Outcomes, &auditOutcomes{contractVersion: v})
	}
	return r.Outcomes[i]
}
