package sample

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// files are streams with so many records of one size each.
type files struct {
	lengths []int
	size    int
}

// sample has the files arrive whole in the given order, and counts what was taken of each.
func (f files) sample(t *testing.T, records int, order []int) (counts []int, notes string) {
	in := &inbox{options: SourceOptions{Records: records, Hide: strings.Clone}}
	var resolved []sdk.Resolved
	for i := range f.lengths {
		resolved = append(resolved, sdk.Resolved{Stream: sdk.Stream{Topic: "t", Incarnation: fmt.Sprint(i)}})
	}
	starts := in.begin(resolved)
	for _, i := range order {
		if f.send(t, in, starts[i], f.lengths[i]); in.next().finished {
			break
		}
	}
	s := in.sample()
	counts = make([]int, len(starts))
	for _, r := range s.Records {
		counts[slices.IndexFunc(starts, func(s sdk.Start) bool { return s.Stream == r.Stream })]++
	}
	return counts, strings.Join(s.Notes, " ")
}

func (f files) send(t *testing.T, in *inbox, s sdk.Start, length int) {
	for at := range int64(length) {
		view, err := (&Sample{Records: []Record{{Stream: s.Stream, Record: frame.Record{Position: at, Value: make([]byte, f.size)}}}}).Frame()
		if err != nil {
			t.Fatal(err)
		}
		in.Batch(context.Background(), &sdk.Batch{Frame: view, Spans: []sdk.Span{{Stream: s.Stream, Run: s.Run, From: at, Next: at + 1}}})
	}
	in.Ended([]uint64{s.Run})
}

func bothOrders(n int) [][]int {
	forward := make([]int, n)
	for i := range forward {
		forward[i] = i
	}
	backward := slices.Clone(forward)
	slices.Reverse(backward)
	return [][]int{forward, backward}
}

func TestASampleDoesNotDependOnWhatArrivesFirst(t *testing.T) {
	times := func(n, length int) []int { return slices.Repeat([]int{length}, n) }
	for name, c := range map[string]struct {
		files
		records int
		want    []int
		note    string
	}{
		"the first streams":          {files{times(40, 9), 1}, 32, append(times(16, 2), times(24, 0)...), "first 16 "},
		"more while records lack":    {files{times(40, 1), 1}, 30, append(times(30, 1), times(10, 0)...), "first 30 "},
		"large records share room":   {files{times(2, 9), MaxBytes / 8}, 99, times(2, 4), ""},
		"empty streams take no room": {files{append(times(20, 0), 9), MaxBytes / 8}, 99, append(times(20, 0), 8), ""},
	} {
		for _, order := range bothOrders(len(c.lengths)) {
			got, notes := c.sample(t, c.records, order)
			if !slices.Equal(got, c.want) || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
				t.Errorf("%s, beginning with %d: got %v %q", name, order[0], got, notes)
			}
		}
	}
}
