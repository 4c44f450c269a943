package infer

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// listedTimes recognizes Jackson's [2024,12,31] by its year. Its times of day look like any numbers.
func listedTimes(name string, lists []value.Value) []choice {
	switch {
	case versionName.MatchString(name) || !all(lists, func(v value.Value) bool { return likeYear(v.At([]string{"0"})) }):
		return nil
	case all(lists, func(v value.Value) bool { return v.At([]string{"3"}) == nil }):
		return []choice{plain(sdk.TypeDate, "Taken for a year, a month from 1 to 12 and a day.")}
	}
	unit := fractionUnit(lists)
	remark := fmt.Sprintf("Taken for a year, a month from 1 to 12, a day and a time without a zone; a seventh number counts %s.", unit)
	choices := timestamps(true, "", remark)
	choices[0].counts, choices[1].counts = unit, unit
	return choices
}

var likeYear, likeMilliseconds = like(`^(19|20)\d\d$`), like(`^\d{1,3}$`)

func fractionUnit(lists []value.Value) sdk.TimeUnit {
	if fractions := present((&field{values: lists}).child("6").values); len(fractions) > 0 && all(fractions, likeMilliseconds) {
		return sdk.Milliseconds
	}
	return sdk.Nanoseconds
}

// proposeForLists types lists of plain values. Others stay json, which takes new fields too.
func proposeForLists(name string, lists []value.Value) []choice {
	var elements []value.Value
	for _, l := range lists {
		elements = slices.AppendSeq(elements, l.Members())
	}
	if elements = present(elements); len(elements) == 0 || slices.ContainsFunc(elements, is(value.List)) {
		return nil
	}
	if e := choose(name, elements); e.Kind != sdk.TypeJSON {
		return listsOf([]choice{e})
	}
	return nil
}
