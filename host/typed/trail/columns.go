package trail

import (
	"slices"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// shared are the columns of both trails. From cluster on they are those of a sink's own
// refused records.
var shared = []column{
	text("event", func(e *Entry) *Event { return &e.Event }),
	instant("recorded_at", func(e *Entry) *time.Time { return &e.RecordedAt }),
	text("pipeline", func(e *Entry) *string { return &e.Pipeline }),
	recordID("record_id").only(isRecord),
	text("cluster", func(e *Entry) *string { return &e.Stream.Cluster }),
	text("topic", func(e *Entry) *string { return &e.Stream.Topic }),
	text("incarnation", func(e *Entry) *string { return &e.Stream.Incarnation }),
	integer("partition", sdk.TypeInt32, func(e *Entry) *int32 { return &e.Stream.Partition }),
	integer("position", sdk.TypeInt64, func(e *Entry) *int64 { return &e.Record.Position }),
	integer("timestamp_ms", sdk.TypeInt64, func(e *Entry) *int64 { return &e.Record.TimestampMS }).only(hasTimestamp).unread(),
	instant("refused_at", func(e *Entry) *time.Time { return &e.RefusedAt }).only(isRecord),
	text("contract", func(e *Entry) *string { return &e.Contract }),
	text("contract_version", func(e *Entry) *string { return &e.Version }),
	text("reason", func(e *Entry) *sdk.RefusalReason { return &e.Reason }),
	text("rule", func(e *Entry) *string { return &e.Rule }),
	text("detail", func(e *Entry) *string { return &e.Detail }).unread(),
	content("key", func(e *Entry) []byte { return e.Record.Key }),
	headers("headers"),
	content("payload", func(e *Entry) []byte { return e.Record.Value }),
}

var auditColumns = slices.Concat(shared, []column{
	text("outcome", func(e *Entry) *typed.Outcome { return &e.Outcome }).only(isCount),
	integer("records", sdk.TypeInt64, func(e *Entry) *int64 { return &e.Records }).only(isCount),
	integer("next_position", sdk.TypeInt64, func(e *Entry) *int64 { return &e.Next }).only(isCount),
})

func (t Trail) columns() []column {
	if t.Audit {
		return auditColumns
	}
	return shared
}

func isCount(e *Entry) bool      { return e.Event == Counted }
func isRecord(e *Entry) bool     { return e.Event != Counted }
func hasTimestamp(e *Entry) bool { return e.Record.TimestampKind != frame.TimestampNone }
