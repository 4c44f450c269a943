package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/bench/peers"
)

func TestPeersReport(t *testing.T) {
	whole, holed := arrivals{Rows: 5000}, arrivals{Rows: 5002, Duplicates: 1002, Lost: 1000}
	f := field{Options: options{Records: minPeerRecords}, Skipped: map[string]string{}, Competitors: []*competitor{
		{Name: "twg", Rounds: []lap{{Rate: 3000}, {Rate: 6000}}, Killed: &ordeal{}, Outage: &ordeal{}},
		{
			Name: "telegraf", Version: "v1", Rounds: []lap{{whole, 2000, 1, 2, 3}, {holed, 3000, 1, 2, 3}},
			Killed: &ordeal{arrivals: holed}, Outage: &ordeal{whole, 70, true},
		},
	}}
	f.Ceilings = []*ceiling{{Name: "all", Rounds: []lap{{Rate: 5000, DatabaseCPU: 4}, {Rate: 9000, DatabaseCPU: 6}}}, {Name: "failed"}}
	f.enter(t.Context(), peers.Peer{Name: "absent", Get: func(context.Context) (peers.Runner, string, error) {
		return nil, "", errors.New("no mvn")
	}})
	var out strings.Builder
	f.write(&out)
	for _, want := range []string{
		"| telegraf v1 | 2,500 | 1.75 (1.50-2.00) | 1.0 | 2.0 | 3 | 4,000 |", "2 times Telegraf: short",
		"| times telegraf (range) |", "| all | 7,000 | 2.75 (2.50-3.00) | 5.0 |\n\n",
		"| telegraf | 1,002 / 1,000 | 0 / 0, needed a restart | 70 |", "Skipped absent: no mvn",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in\n%s", want, &out)
		}
	}
	if f.Competitors[0].check(holed) == nil || f.Competitors[1].check(holed) != nil {
		t.Error("a loss must fail the bench for twg, and only for twg")
	}
}

func TestWithoutTelegrafCeilingsAreComparedWithTwg(t *testing.T) {
	f := field{
		Competitors: []*competitor{{Name: "twg", Rounds: []lap{{Rate: 200}}}, {Name: "bento", Rounds: []lap{{Rate: 100}}}},
		Ceilings:    []*ceiling{{Name: "all", Rounds: []lap{{Rate: 300}}}},
	}
	var out strings.Builder
	if f.write(&out); !strings.Contains(out.String(), "times twg") || !strings.Contains(out.String(), "| all | 300 | 1.50 ") {
		t.Error(&out)
	}
}

func TestAShortRaceIsNotJudged(t *testing.T) {
	for records, judged := range map[int64]bool{20_000: false, 400_000: true} {
		f := field{Options: options{Records: records}, Competitors: []*competitor{
			{Name: "twg", Rounds: []lap{{Rate: 3}}}, {Name: "telegraf", Rounds: []lap{{Rate: 1}}},
		}}
		var out strings.Builder
		if f.write(&out); strings.Contains(out.String(), "PASS") != judged || strings.Contains(out.String(), "Not judged") == judged {
			t.Errorf("%d records:\n%s", records, &out)
		}
	}
}

func TestNoProgramKeepsFollowingTheSame(t *testing.T) {
	for _, all := range []string{"abc", "abcd", "abcde", "abcdef", "abcdefg"} {
		follows := map[string]int{}
		for round := 1; round <= 5; round++ {
			order := inTurn([]byte(all), round)
			if got := slices.Sorted(slices.Values(order)); string(got) != all {
				t.Errorf("round %d has %s, not each of %s", round, order, all)
			}
			for i := 1; i < len(order); i++ {
				pair := string(order[i-1 : i+1])
				if follows[pair]++; follows[pair] > 2 {
					t.Errorf("of %s, round %d has %s for the third time", all, round, pair)
				}
			}
		}
	}
}
