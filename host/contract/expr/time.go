package expr

import (
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// noZone marks a date or a local time. CEL has only instants and takes it for UTC, but
// keeps the location of a timestamp when it adds a duration.
var noZone = time.FixedZone("local", 0)

func timestampOfColumn(b *column.Buffer, i int, keepLocal bool) Val {
	if t := b.Type(); keepLocal && (t.Local || t.Kind == sdk.TypeDate) {
		return types.Timestamp{Time: b.UTC(i).In(noZone)}
	}
	return types.Timestamp{Time: b.UTC(i)}
}

func storeTimestamp(t *value.Tree, at time.Time) {
	if at.Location() == noZone {
		t.LocalTime(at.Unix(), int64(at.Nanosecond()))
	} else {
		t.Instant(at.Unix(), int64(at.Nanosecond()))
	}
}

func timestampFunction() cel.EnvOption {
	return cel.Function(overloads.TypeConvertTimestamp,
		cel.Overload(overloads.StringToTimestamp, []*cel.Type{cel.StringType}, cel.TimestampType, cel.UnaryBinding(parseTimestamp)))
}

// parseTimestamp keeps the text's offset. Package time takes the host's zone where that has
// the same offset, so a sum would follow the host's daylight saving.
func parseTimestamp(text Val) Val {
	v := text.ConvertToType(types.TimestampType)
	if t, ok := v.(types.Timestamp); ok && t.Location() == time.Local {
		return types.Timestamp{Time: t.In(time.FixedZone(t.Zone()))}
	}
	return v
}

// dateFunction cuts a timestamp to its day in UTC, which a date column never does unasked.
func dateFunction() cel.EnvOption {
	return cel.Function("date", cel.Overload("timestamp_to_date", []*cel.Type{cel.TimestampType}, cel.TimestampType, cel.UnaryBinding(startOfDay)))
}

func startOfDay(v Val) Val {
	day := v.(types.Timestamp).Truncate(24 * time.Hour)
	if day.Location() != noZone {
		day = day.UTC()
	}
	return types.Timestamp{Time: day}
}
