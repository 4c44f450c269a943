package main

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	rulesRow       = "contract-rules"
	maxRulesMicros = 0.5
	perRecord      = "us/record"

	decodingAlone = "decoding alone"
	withDecoding  = "decoding, checks, rules and split, %d %% refused"
	addedByRules  = "what checks, rules and split add, %d %% refused"
)

var refusedPercents = []int{0, 1, 50}

// withRules adds two checks and three rules. The last refuses that share of the orders.
func withRules(s *spec.Contract, refusedPercent int) {
	s.Columns[2].Min, s.Columns[3].Max = "0", "1000"
	s.Rules = []spec.Rule{
		{Name: "total", Expr: "price * double(quantity) <= 100000.0"},
		{Name: "reachable", Expr: "email.contains('@') && (paid || city != '')"},
		{Name: "enough", Expr: fmt.Sprintf("quantity >= %d", refusedPercent)},
	}
}

// timedContract adds up how long its conversions take.
type timedContract struct {
	set            *contract.Set
	converter      *contract.Converter
	refusedPercent int
	micros         float64
}

// timedContracts has one for each of refusedPercents. The first has no rules.
func timedContracts() (all []*timedContract, _ error) {
	for _, percent := range refusedPercents {
		s, err := orderSpec()
		if err != nil {
			return nil, err
		}
		if percent > 0 {
			withRules(&s, percent)
		}
		set, err := compileSet(s)
		if err != nil {
			return nil, err
		}
		all = append(all, &timedContract{set: set, converter: set.NewConverter(contract.Append), refusedPercent: percent})
	}
	return all, nil
}

func (c *timedContract) convert(v frame.View) error {
	began := time.Now()
	typed, counts, err := c.converter.Convert(v, nil)
	if err != nil {
		return err
	}
	c.set.Recycle(typed)
	c.micros += time.Since(began).Seconds() * 1e6
	if got, want := counts.Of(contract.Refused), v.NumRecords()*c.refusedPercent/100; got < want/2 || got > want*3/2 {
		return fmt.Errorf("wrong result: about %d records should be refused: %v", want, counts)
	}
	return nil
}

// rulesPair lets the contracts take turns at one frame, on one core.
func (h *harness) rulesPair(context.Context, benchCase, bool) (sample, error) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	v, err := orderFrame()
	if err != nil {
		return nil, err
	}
	all, err := timedContracts()
	if err != nil {
		return nil, err
	}
	var done int64
	for ; done < h.options.Records; done += int64(v.NumRecords()) {
		for _, c := range all {
			if err := c.convert(v); err != nil {
				return nil, err
			}
		}
	}
	return rulesSample(all, float64(done)), nil
}

func rulesSample(all []*timedContract, records float64) sample {
	s := sample{decodingAlone: all[0].micros / records}
	for _, c := range all[1:] {
		s[fmt.Sprintf(withDecoding, c.refusedPercent)] = c.micros / records
		s[fmt.Sprintf(addedByRules, c.refusedPercent)] = c.micros/records - s[decodingAlone]
	}
	return s
}

// concludeRules judges what is added to decoding, and only shows the whole.
func concludeRules(s *scenario) {
	s.show(perRecord, decodingAlone)
	for _, percent := range refusedPercents[1:] {
		s.show(perRecord, fmt.Sprintf(withDecoding, percent))
		added := fmt.Sprintf(addedByRules, percent)
		s.judge(atMost(added, s.median(added), maxRulesMicros, perRecord))
	}
}
