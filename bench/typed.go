package main

import (
	"context"
	"errors"
	"slices"
)

// The rows of typed tables.
const (
	decodeRow = "json-arrow"
	appendRow = "typed"
	upsertRow = "typed-upsert"
)

const (
	minTypedRatio = 0.9
	ofTyped       = ", typed"
	ofRaw         = ", raw"
	ofLoop        = ", staging loop"
)

// entrant is one run of a pair. Its figures end in suffix.
type entrant struct {
	suffix string
	who    contender
	where  place
}

// appendPair moves the same topic into a typed and a raw sink of one kind.
func (h *harness) appendPair(ctx context.Context, c benchCase, swap bool) (sample, error) {
	var typed place = typedFiles{}
	if c.sink == postgresSink {
		typed = typedTable{rawTable{h.database}, "append"}
	}
	s, out, err := h.inTurn(ctx, ordersTopic, swap, entrant{ofTyped, twg, typed}, entrant{ofRaw, twg, h.place(c)})
	if err == nil && out[0].ids != out[1].ids {
		err = errors.New("wrong result: the typed and the raw sink hold different records")
	}
	return s, err
}

func (h *harness) upsertPair(ctx context.Context, _ benchCase, swap bool) (sample, error) {
	table := typedTable{rawTable{h.database}, "upsert"}
	s, out, err := h.inTurn(ctx, ordersTopic, swap, entrant{ofTyped, twg, table}, entrant{ofLoop, yardstick, table})
	if err == nil && out[0].content != out[1].content {
		err = errors.New("wrong result: the tables of twg and the staging loop differ")
	}
	return s, err
}

func (h *harness) inTurn(ctx context.Context, topic string, swap bool, entrants ...entrant) (s sample, out []output, err error) {
	if swap {
		slices.Reverse(entrants)
	}
	s = sample{}
	for _, e := range entrants {
		o, err := h.runOnce(ctx, e.who, e.where, topic)
		if err != nil {
			return nil, nil, err
		}
		s[rateFigure+e.suffix], out = o.rowsPerSecond, append(out, o.output)
		for role, seconds := range o.cpu {
			s["CPU of the "+role+e.suffix] = seconds * 1e6 / float64(h.options.Records)
		}
	}
	return s, out, nil
}

func concludeTyped(other string) func(*scenario) {
	return func(s *scenario) {
		s.show("rows/s", rateFigure+ofTyped, rateFigure+other)
		for _, role := range []string{roleHost, roleSink, roleYardstick, roleDatabase} {
			names := []string{"CPU of the " + role + ofTyped, "CPU of the " + role + other}
			s.show("s/M", slices.DeleteFunc(names, func(n string) bool { return s.worst(n) == 0 })...)
		}
		s.judge(atLeast("ratio of the rates", s.ratio(rateFigure+ofTyped, rateFigure+other), minTypedRatio))
	}
}
