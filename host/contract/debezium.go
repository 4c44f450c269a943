package contract

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var errTruncate = errors.New("the source table was truncated: delete the older rows yourself, or set skip_truncate")

// takeChange gives one of Debezium's change events its outcome.
func (b *builder) takeChange(event value.Value) *verdict {
	b.setDialect(&b.reader.decoded)
	switch op := event.Field("op"); op.Text() {
	case "c", "r":
		return b.settle(b.asNewKey(b.judge(event.Field("after"))))
	case "u":
		return b.update(event.Field("before"), event.Field("after"))
	case "d":
		return b.remove(event.Field("before"))
	case "t":
		if b.upsert && !b.spec.SkipTruncate {
			return refuse(sdk.RefusedByContract, "truncate", errTruncate)
		}
		return filtered
	case "m":
		return filtered
	default:
		return undecoded(fmt.Errorf("not a change event of Debezium: op is %s. Leave out topics of heartbeats, transactions and schema changes; flattened events need envelope = %q", op.Brief(), spec.Connect))
	}
}

// setDialect takes Avro's values as they are: its schemas name Debezium's types.
func (b *builder) setDialect(d *decoded) {
	b.dialect.Active = !d.described && b.spec.Format != spec.Avro
}

func (b *builder) remove(before value.Value) *verdict {
	switch {
	case b.upsert:
		if v := b.checkIdentity(before); v != nil {
			return v
		}
		if b.deleteImage(before) {
			return nil
		}
		return b.deleteByRecordKey()
	case slices.ContainsFunc(b.fields, b.showsDelete): // a log of changes can show a delete
		return b.write(before)
	}
	return filtered
}

func (b *builder) showsDelete(f *field) bool {
	if b.debezium() {
		return f.origin == fromEnvelope && slices.Equal(f.path, []string{"op"})
	}
	return f.origin == fromValue && len(f.path) == 1 && (f.path[0] == spec.DeletedField || f.path[0] == spec.OpField)
}

func (b *builder) deleteImage(before value.Value) bool {
	if before.Kind() != value.Object {
		return false
	}
	b.root.fill(before)
	return b.deleteFilledKey() == nil
}

// update also deletes the old key where it has changed: both happen, or neither.
func (b *builder) update(before, after value.Value) *verdict {
	if !b.upsert || !b.keyMayDiffer(before, after) || !b.deleteImage(before) {
		return b.write(after)
	}
	v := b.judge(after)
	if v == nil && b.keyRepeats() {
		b.takeBackDelete()
		return b.write(after)
	}
	if v = b.asNewKey(v); v != nil && v != filtered {
		b.takeBackDelete()
	}
	return b.settle(v)
}

// asNewKey refuses a partial row after a change of key: the values that it would keep
// went with the old key.
func (b *builder) asNewKey(v *verdict) *verdict {
	if v == nil && len(b.unchanged) > 0 {
		return refuse(sdk.RefusedByContract, "primary_key", errNeedsUnchanged)
	}
	return v
}

func (b *builder) keyMayDiffer(before, after value.Value) bool {
	return before.Kind() == value.Object && slices.ContainsFunc(b.keyInputs(), func(c *cell) bool {
		return !bytes.Equal(before.At(c.path).AppendJSON(nil), after.At(c.path).AppendJSON(nil))
	})
}

// keyRepeats compares the row in the making with the one before it.
func (b *builder) keyRepeats() bool {
	return !slices.ContainsFunc(b.key, func(i int) bool {
		return !bytes.Equal(b.buffers[i].Raw(b.rows-1), b.buffers[i].Raw(b.rows))
	})
}

func (b *builder) takeBackDelete() {
	b.rows, b.deleting = b.rows-1, b.deleting-1
	b.takeBack()
}
