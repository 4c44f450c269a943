package infer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// choice is a type that values might have.
type choice struct {
	sdk.Type
	// counts is the unit of numbers that stand for a time.
	counts sdk.TimeUnit
	remark string
}

func plain(kind sdk.TypeKind, remark string) choice {
	return choice{Type: sdk.Type{Kind: kind}, remark: remark}
}

func (c choice) column() spec.Column {
	return spec.Column{Column: sdk.Column{Name: "c", Type: c.Type}, Unit: c.counts}
}

// choose proposes types by the looks of the values and leaves the verdict to
// the code that will convert them, so the two cannot disagree.
func choose(name string, values []value.Value, declared ...choice) choice {
	for _, c := range slices.Concat(declared, extendedDecimals(values), propose(name, scalars(values))) {
		if all(values, func(v value.Value) bool { return contract.Accepts(c.column(), v) }) {
			return c
		}
	}
	return plain(sdk.TypeJSON, whyJSON(values))
}

func propose(name string, values []value.Value) []choice {
	switch kinds := kindsOf(values); {
	case len(kinds) == 0:
		return []choice{plain(sdk.TypeString, "Never had a value, so the type is unknown.")}
	case slices.Equal(kinds, []value.Kind{value.String}):
		return proposeForText(name, values)
	case all(values, isNumber):
		return proposeForNumbers(name, values)
	case floatsWithNaN(values):
		return []choice{withNaN}
	case len(kinds) == 2 && slices.Contains(kinds, value.Timestamp) && slices.Contains(kinds, value.String): // Extended JSON counts dates before 1970
		return timestamps(false, "", "")
	case len(kinds) > 1:
		return nil
	case kinds[0] == value.List:
		return append(listedTimes(name, values), proposeForLists(name, values)...)
	case kinds[0] == value.Timestamp:
		return timestamps(values[0].Local(), "", "")
	case obvious[kinds[0]] != "":
		return []choice{plain(obvious[kinds[0]], "")}
	}
	return nil
}

var obvious = map[value.Kind]sdk.TypeKind{
	value.Bool: sdk.TypeBool, value.Float: sdk.TypeFloat64, value.Bytes: sdk.TypeBytes,
	value.UUID: sdk.TypeUUID, value.Date: sdk.TypeDate, value.Time: sdk.TypeTime,
}

func kindsOf(values []value.Value) (kinds []value.Kind) {
	for _, v := range values {
		if !slices.Contains(kinds, v.Kind()) {
			kinds = append(kinds, v.Kind())
		}
	}
	return kinds
}

func timestamps(local bool, counts sdk.TimeUnit, remark string) []choice {
	choices := []choice{
		{sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Microseconds, Local: local}, counts, remark},
		{sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Nanoseconds, Local: local}, counts, remark},
	}
	if counts == sdk.Nanoseconds {
		return choices[1:]
	}
	return choices
}

func whyJSON(values []value.Value) string {
	var examples []string
	for _, kind := range kindsOf(values) {
		examples = append(examples, kind.String())
	}
	switch {
	case len(examples) > 1:
		return fmt.Sprintf("Sometimes %s.", strings.Join(examples, ", sometimes "))
	case values[0].Kind() == value.Object:
		return "Kept whole: its fields vary or lie deep. A column with from can pick one."
	case values[0].Kind() == value.List:
		return "Kept whole: the elements are nested, mixed or were never seen."
	}
	return "No other type holds all of these values exactly."
}
