package infer

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var groupedByPoint = regexp.MustCompile(`^-?([1-9]\d{0,2}\.\d{3}|\d{1,3})$`)

func proposeForFractions(name string, values []value.Value) []choice {
	const moneyScale = 4
	whole, scale := digits(values)
	exact := func(scale int, why string) choice {
		return decimal(whole+scale, scale, fmt.Sprintf("%s More than %d decimals are refused.", why, scale))
	}
	float := plain(sdk.TypeFloat64, "")
	switch i := slices.IndexFunc(values, roundedByFloat); {
	case i >= 0:
		return []choice{exact(scale, fmt.Sprintf("A float64 would round %.40s.", values[i].Text()))}
	case scale == 3 && all(values, value.Value.Untyped) && all(values, matches(groupedByPoint)):
		float.remark = "The point is read as a decimal point. If it groups thousands, export the numbers without it."
	case moneyName.MatchString(name) && scale <= moneyScale:
		return []choice{exact(max(scale, 2), "Taken for money, and kept exact."), float}
	case scale >= 2 && fixedScale(values, scale):
		return []choice{exact(scale, "Always written with the same decimals."), float}
	}
	return []choice{float, exact(scale, "Kept exact.")}
}

// decimal leaves room for values larger than those seen.
func decimal(digits, scale int, remark string) choice {
	const headroom = 4
	precision := usualPrecision
	if digits+headroom > usualPrecision {
		precision = maxPrecision
	}
	return choice{Type: sdk.Type{Kind: sdk.TypeDecimal, Precision: precision, Scale: min(scale, precision)}, remark: remark}
}

// digits are the most that any value has before and after its point.
func digits(values []value.Value) (whole, scale int) {
	for _, v := range values {
		before, after, exponent := split(v.Text())
		whole, scale = max(whole, len(before)+exponent), max(scale, len(after)-exponent)
	}
	return whole, scale
}

func split(number string) (whole, fraction string, exponent int) {
	mantissa, power, _ := strings.Cut(strings.ToLower(strings.TrimPrefix(number, "-")), "e")
	whole, fraction, _ = strings.Cut(mantissa, ".")
	e, _ := strconv.ParseInt(power, 10, 16) // 0 if there is none
	return whole, fraction, int(e)
}

// fixedScale looks for padding with zeros, which no printer of floats adds.
func fixedScale(values []value.Value, scale int) bool {
	padded := func(v value.Value) bool { return strings.HasSuffix(v.Text(), "0") }
	return slices.ContainsFunc(values, padded) && all(values, func(v value.Value) bool {
		_, fraction, exponent := split(v.Text())
		return len(fraction) == scale && exponent == 0
	})
}

// roundedByFloat reports whether a float64 cannot give back the digits of v.
func roundedByFloat(v value.Value) bool {
	written, f := significant(v.Text()), approximate(v)
	return written != significant(strconv.FormatFloat(f, 'e', -1, 64)) && written != significant(strconv.FormatFloat(f, 'e', len(written)-1, 64))
}

func significant(number string) string {
	whole, fraction, _ := split(number)
	return strings.Trim(whole+fraction, "0")
}
