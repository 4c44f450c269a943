package protobuf

import (
	"fmt"
	"strings"
)

const (
	googleType    = `syntax = "proto3"; package google.type; `
	confluentType = `syntax = "proto3"; package confluent.type; `
)

// builtIn declares the files that Confluent's serializers import without
// registering them. The compiler brings those of google/protobuf.
var builtIn = map[string]string{
	"confluent/meta.proto": `syntax = "proto3"; package confluent; import "google/protobuf/descriptor.proto";` +
		declare("Meta", "string doc", "map<string, string> params", "repeated string tags", "repeated Rule rules") +
		declare("Rule", "string name", "string doc", "string expr", "string sql") +
		metaOption("File", "file") + metaOption("Message", "message") + metaOption("Field", "field") +
		metaOption("Enum", "enum") + metaOption("EnumValue", "enum_value"),
	"confluent/type/decimal.proto":  confluentType + declare("Decimal", "bytes value", "uint32 precision", "int32 scale"),
	"confluent/type/variant.proto":  confluentType + declare("Variant", "bytes metadata", "bytes value"),
	"confluent/types/decimal.proto": `syntax = "proto3"; import public "confluent/type/decimal.proto";`,

	"google/type/date.proto":       googleType + declare("Date", "int32 year", "int32 month", "int32 day"),
	"google/type/timeofday.proto":  googleType + declare("TimeOfDay", "int32 hours", "int32 minutes", "int32 seconds", "int32 nanos"),
	"google/type/decimal.proto":    googleType + declare("Decimal", "string value"),
	"google/type/money.proto":      googleType + declare("Money", "string currency_code", "int64 units", "int32 nanos"),
	"google/type/latlng.proto":     googleType + declare("LatLng", "double latitude", "double longitude"),
	"google/type/fraction.proto":   googleType + declare("Fraction", "int64 numerator", "int64 denominator"),
	"google/type/quaternion.proto": googleType + declare("Quaternion", "double x", "double y", "double z", "double w"),
	"google/type/expr.proto":       googleType + declare("Expr", "string expression", "string title", "string description", "string location"),
	"google/type/color.proto": googleType + `import "google/protobuf/wrappers.proto";` +
		declare("Color", "float red", "float green", "float blue", "google.protobuf.FloatValue alpha"),
	"google/type/interval.proto": googleType + `import "google/protobuf/timestamp.proto";` +
		declare("Interval", "google.protobuf.Timestamp start_time", "google.protobuf.Timestamp end_time"),
	"google/type/datetime.proto": googleType + `import "google/protobuf/duration.proto";` +
		declare("DateTime", "int32 year", "int32 month", "int32 day", "int32 hours", "int32 minutes", "int32 seconds",
			"int32 nanos", "google.protobuf.Duration utc_offset", "TimeZone time_zone") +
		declare("TimeZone", "string id", "string version"),
	"google/type/postal_address.proto": googleType + declare("PostalAddress", "int32 revision", "string region_code",
		"string language_code", "string postal_code", "string sorting_code", "string administrative_area", "string locality",
		"string sublocality", "repeated string address_lines", "repeated string recipients", "string organization"),
	"google/type/phone_number.proto": googleType + "message PhoneNumber {" + declare("ShortCode", "string region_code", "string number") +
		numbered(1, "optional string e164_number", "ShortCode short_code", "string extension") + "}",
	"google/type/dayofweek.proto": googleType +
		enumerate("DayOfWeek", "DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY"),
	"google/type/month.proto": googleType +
		enumerate("Month", "MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER"),
	"google/type/calendar_period.proto": googleType +
		enumerate("CalendarPeriod", "CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR"),
}

func declare(name string, fields ...string) string {
	return "message " + name + " {" + numbered(1, fields...) + "}"
}

func enumerate(name, values string) string {
	return "enum " + name + " {" + numbered(0, strings.Fields(values)...) + "}"
}

func metaOption(of, name string) string {
	return "extend google.protobuf." + of + "Options {" + numbered(metaNumber, "Meta "+name+"_meta") + "}"
}

func numbered(first int, items ...string) (text string) {
	for i, item := range items {
		text += fmt.Sprintf("%s = %d;", item, first+i)
	}
	return text
}
