package infer

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

const (
	usualPrecision = 18
	maxPrecision   = 38
)

func isNumber(v value.Value) bool {
	return v.Kind() == value.Number || v.Kind() == value.String && new(value.Tree).Number(v.Text())
}

func isInteger(v value.Value) bool { return !strings.ContainsAny(v.Text(), ".eE") }

func approximate(v value.Value) float64 {
	f, _ := strconv.ParseFloat(v.Text(), 64) // infinite if out of range
	return f
}

func proposeForNumbers(name string, values []value.Value) (choices []choice) {
	if unit, example := epochUnit(values); unit != "" && timeName.MatchString(name) {
		choices = timestamps(false, unit, fmt.Sprintf("Taken for %s since 1970: %s.", unit, example))
	}
	if all(values, isInteger) && name != "longitude" && name != "latitude" {
		return append(choices, plain(sdk.TypeInt64, integerRemark(name, values)), decimal(maxPrecision, 0, "Whole numbers too large for int64."))
	}
	if keyName.MatchString(name) {
		choices = append(choices, plain(sdk.TypeInt64, "Written with a point, but always whole."))
	}
	for _, c := range proposeForFractions(name, values) {
		if unit, example := epochUnit(values); unit == sdk.Seconds {
			c.remark = strings.TrimSpace(fmt.Sprintf(`%s May be a time (%s); then write type = "timestamp(ns)" and unit = "s".`, c.remark, example))
		}
		choices = append(choices, c)
	}
	return choices
}

func integerRemark(name string, values []value.Value) string {
	unit, example := epochUnit(values)
	switch i := slices.IndexFunc(values, beyondFloat); {
	case unit != "" && !keyName.MatchString(name):
		return fmt.Sprintf(`May be a time (%s); then write type = "timestamp(%s)".`, example, unit)
	case i >= 0:
		return fmt.Sprintf("%s is beyond 2^53: exact here, rounded by readers that use floats.", values[i].Text())
	case dateName.MatchString(name) && all(values, likeDayCount):
		return "May be a date, written as a count of days or as YYYYMMDD. Kept as a number."
	case moneyName.MatchString(name):
		return `Only whole numbers were seen. If fractions can come, write "decimal(18,2)".`
	}
	return ""
}

var (
	likeDayCount = like(`^(\d{5}|\d{8})$`)
	likeNaN      = like(`^(?i:nan|[-+]?inf(inity)?)$`)
	withNaN      = plain(sdk.TypeFloat64, "A float, because NaN or infinity was seen.")
)

func floatsWithNaN(values []value.Value) bool {
	nans := count(values, likeNaN)
	return 0 < nans && nans < len(values) && all(values, func(v value.Value) bool { return likeNaN(v) || isNumber(v) && !roundedByFloat(v) })
}

func beyondFloat(v value.Value) bool {
	n, _ := strconv.ParseInt(v.Text(), 10, 64) // the nearest int64 if out of range
	return n > 1<<53 || n < -1<<53
}

// epochUnit is the unit in which all values are times between 1990 and 2100, if there is one.
func epochUnit(values []value.Value) (unit sdk.TimeUnit, example string) {
	const from, to = 631152000, 4102444800
	for i, unit := range []sdk.TimeUnit{sdk.Seconds, sdk.Milliseconds, sdk.Microseconds, sdk.Nanoseconds} {
		seconds := func(v value.Value) float64 { return approximate(v) / math.Pow10(3*i) }
		if all(values, func(v value.Value) bool { return from <= seconds(v) && seconds(v) < to }) {
			return unit, fmt.Sprintf("%.30s is %s UTC", values[0].Text(), time.Unix(int64(seconds(values[0])), 0).UTC().Format(time.DateTime))
		}
	}
	return "", ""
}
