package main

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	minDecodeRatio = 8
	intoArrow      = "twg, into Arrow"
	intoMaps       = "encoding/json, into maps"
)

// decodePair decodes the same frame again and again in both ways, on one core.
func (h *harness) decodePair(_ context.Context, _ benchCase, swap bool) (sample, error) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	v, err := orderFrame()
	if err != nil {
		return nil, err
	}
	set, err := orderSet()
	if err != nil {
		return nil, err
	}
	ways, names := map[string]func(frame.View) error{intoArrow: decodeIntoArrow(set), intoMaps: decodeIntoMaps}, []string{intoArrow, intoMaps}
	if swap {
		slices.Reverse(names)
	}
	s := sample{}
	for _, name := range names {
		if s[name], err = megabytesPerSecond(ways[name], v, h.options.Records); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func megabytesPerSecond(decode func(frame.View) error, v frame.View, records int64) (float64, error) {
	runtime.GC()
	began, done := time.Now(), int64(0)
	for ; done < records; done += int64(v.NumRecords()) {
		if err := decode(v); err != nil {
			return 0, err
		}
	}
	return float64(done*orderBytes) / 1e6 / time.Since(began).Seconds(), nil
}

func orderFrame() (frame.View, error) {
	var b frame.Builder
	n := int64(sdk.DefaultLimits.FrameRecords)
	for i := range n {
		key, value := makeOrder(i, n)
		b.Append(b.Stream(sdk.Stream{Topic: ordersTopic}), &frame.Record{Position: i, Key: key, Value: value})
	}
	encoded, err := b.Encode(nil)
	if err != nil {
		return frame.View{}, err
	}
	return frame.Open(encoded)
}

func orderSet() (*contract.Set, error) {
	s, err := orderSpec()
	if err != nil {
		return nil, err
	}
	return compileSet(s)
}

func compileSet(s spec.Contract) (*contract.Set, error) {
	c, problems := contract.Compile(s, contract.Options{})
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return contract.NewSet([]*contract.Contract{c}, spec.Routes{Default: []string{s.Name}})
}

func decodeIntoArrow(set *contract.Set) func(frame.View) error {
	converter := set.NewConverter(contract.Append)
	return func(v frame.View) error {
		typed, counts, err := converter.Convert(v, nil)
		if err != nil {
			return err
		}
		if counts.Of(contract.Clean) != v.NumRecords() {
			return fmt.Errorf("wrong result: not all records are clean: %v", counts)
		}
		set.Recycle(typed)
		return nil
	}
}

func decodeIntoMaps(v frame.View) error {
	for i := range v.NumRecords() {
		var m map[string]any
		if err := json.Unmarshal(v.Value(i), &m); err != nil {
			return err
		}
	}
	return nil
}

func concludeDecode(s *scenario) {
	s.show("MB/s", intoArrow, intoMaps)
	s.judge(atLeast("ratio of the rates", s.ratio(intoArrow, intoMaps), minDecodeRatio))
}
