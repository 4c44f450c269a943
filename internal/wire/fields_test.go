package wire

import (
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/twg-io/twg/sdk"
)

// A field that is added to the SDK and not to the wire works in every test that runs a
// plugin in its own process, and nowhere else.
func TestEveryFieldCrossesTheWire(t *testing.T) {
	crosses(t, toContract, sure(fromContract))
	crosses(t, toCapabilities, fromCapabilities, func(c *sdk.Capabilities) {
		c.Position, c.Origin = sdk.PositionStore, sdk.OriginResumable
		c.NoWindows, c.AnswerTime = false, sdk.AnswerTime{} // see offer
	})
	crosses(t, toAnswerTime, sure(fromAnswerTime))
	crosses(t, toAttribute, sure(fromAttribute))
	crosses(t, toDiagnostic, sure(fromDiagnostic))
	crosses(t, toTopic, sure(fromTopic))
	crosses(t, toAcquired, fromAcquired)
	crosses(t, toSpan, fromSpan)
	crosses(t, toCursor, fromCursor)
	crosses(t, toMark, fromMark)
	crosses(t, toLag, fromLag)
	crosses(t, toStart, fromStart)
	crosses(t, toLimits, sure(fromLimits))
	crosses(t, toRefusal, sure(fromRefusal))
	crosses(t, toRefusedQuery, sure(fromRefusedQuery), func(q *sdk.RefusedQuery) { q.Since = q.Since.UTC() })
	crosses(t, toCoverageRecord, fromCoverageRecord)
	crosses(t, toFloors, fromFloors)
	crosses(t, toStreamQuery, fromStreamQuery)
	crosses(t, toWindow, fromWindow)
	crosses(t, toReplayWindow, fromReplayWindow)
	crosses(t, toClaim, sure(fromClaim))
	crosses(t, toCompletion, fromCompletion)
	crosses(t, toPrune, fromPrune)
	crosses(t, toPruned, fromPruned)
}

// crosses sends a value in which no field is zero, except as adjust says.
func crosses[T any, M proto.Message](t *testing.T, to func(T) M, from func(M) (T, error), adjust ...func(*T)) {
	t.Helper()
	var sent T
	populate(reflect.ValueOf(&sent).Elem(), 0)
	for _, f := range adjust {
		f(&sent)
	}
	trip(t, sent, to, from)
}

// populate stops at a depth, since a column's type has columns.
func populate(v reflect.Value, depth int) {
	switch kind := v.Kind(); {
	case depth > 7:
	case v.Type() == reflect.TypeFor[time.Duration]():
		v.SetInt(int64(time.Second))
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case kind == reflect.Struct:
		for field, value := range v.Fields() {
			if populate(value, depth+1); field.Name == "Next" {
				value.SetInt(2)
			}
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		populate(v.Elem(), depth+1)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fallthrough
	case kind == reflect.Array:
		populate(v.Index(0), depth+1)
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString("a")
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}
