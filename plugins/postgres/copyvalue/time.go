package copyvalue

import (
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

// PostgreSQL counts from 2000-01-01.
const (
	epochDays   = 10957
	epochMicros = epochDays * 86400 * 1_000_000
)

func appendDate(dst []byte, a arrow.Array, i int) ([]byte, error) {
	return be.AppendUint32(dst, uint32(a.(*array.Date32).Value(i)-epochDays)), nil
}

func toTime(to Type) Encoder {
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		return appendMicros(dst, int64(a.(*array.Time64).Value(i)), to.Modifier)
	}
}

// toTimestamp gives a column without a zone the time in UTC. The other way round
// it would have to guess a zone.
func toTimestamp(from sdk.Type, to Type) Encoder {
	if from.Local && to.OID == pgtype.TimestamptzOID {
		return nil
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		micros, nanos := SplitTime(a, i)
		if nanos != 0 {
			return nil, misfit("it has nanoseconds, which need a smallint column of the same name ending in _ns")
		}
		return appendMicros(dst, micros-epochMicros, to.Modifier)
	}
}

// Micros encodes a timestamp without the part that Nanos encodes.
func Micros(to Type) Encoder {
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		micros, _ := SplitTime(a, i)
		return appendMicros(dst, micros-epochMicros, to.Modifier)
	}
}

// Nanos encodes, as a smallint, what a timestamp has beyond its microseconds.
func Nanos(dst []byte, a arrow.Array, i int) ([]byte, error) {
	_, nanos := SplitTime(a, i)
	return be.AppendUint16(dst, uint16(nanos)), nil
}

// SplitTime returns a timestamp as microseconds since 1970 plus 0 to 999
// nanoseconds. Contracts keep to the years 1 to 9999, so nothing overflows.
func SplitTime(a arrow.Array, i int) (micros, nanos int64) {
	n := int64(a.(*array.Timestamp).Value(i))
	if unit := a.DataType().(*arrow.TimestampType).Unit; unit != arrow.Nanosecond {
		return n * unit.Multiplier().Microseconds(), 0
	}
	if n%1000 < 0 {
		return n/1000 - 1, n%1000 + 1000
	}
	return n / 1000, n % 1000
}

func appendMicros(dst []byte, micros int64, precision int32) ([]byte, error) {
	if precision >= 0 && precision < 6 && micros%int64(math.Pow10(6-int(precision))) != 0 {
		return nil, misfit("a precision of %d would round it", precision)
	}
	return be.AppendUint64(dst, uint64(micros)), nil
}
