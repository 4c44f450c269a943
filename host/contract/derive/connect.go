package derive

import "github.com/twg-io/twg/sdk"

// Connect is the type of a value that Kafka Connect has marked with a name.
func Connect(name string, precision, scale int) (sdk.Type, bool) {
	if name == "org.apache.kafka.connect.data.Decimal" {
		return Decimal(precision, scale), true
	}
	t, ok := connectTypes[name]
	return t, ok
}

// AnyDecimal is for decimals that each bring their own scale.
var AnyDecimal = Decimal(maxPrecision, 18)

var connectTypes = map[string]sdk.Type{
	"org.apache.kafka.connect.data.Date":      {Kind: sdk.TypeDate},
	"org.apache.kafka.connect.data.Time":      {Kind: sdk.TypeTime},
	"org.apache.kafka.connect.data.Timestamp": Timestamp(sdk.Milliseconds, false),
	"io.debezium.time.Date":                   {Kind: sdk.TypeDate},
	"io.debezium.time.Time":                   {Kind: sdk.TypeTime},
	"io.debezium.time.MicroTime":              {Kind: sdk.TypeTime},
	"io.debezium.time.NanoTime":               {Kind: sdk.TypeTime},
	"io.debezium.time.Timestamp":              Timestamp(sdk.Milliseconds, true),
	"io.debezium.time.MicroTimestamp":         Timestamp(sdk.Microseconds, true),
	"io.debezium.time.NanoTimestamp":          Timestamp(sdk.Nanoseconds, true),
	"io.debezium.time.ZonedTimestamp":         Timestamp(sdk.Microseconds, false),
	"io.debezium.time.IsoDate":                {Kind: sdk.TypeDate},
	"io.debezium.time.IsoTime":                {Kind: sdk.TypeTime},
	"io.debezium.time.IsoTimestamp":           Timestamp(sdk.Microseconds, false), // written with a Z
	"io.debezium.data.Uuid":                   {Kind: sdk.TypeUUID},
	"io.debezium.data.Json":                   JSON,
	"io.debezium.data.VariableScaleDecimal":   AnyDecimal,
}
