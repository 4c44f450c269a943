package expr

import (
	"fmt"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/traits"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// Store adds a result to a tree.
func Store(t *value.Tree, result Val) error {
	if t.Full() {
		return value.ErrTooLarge
	}
	switch v := result.(type) {
	case types.Null:
		t.Null()
	case types.Bool:
		t.Bool(bool(v))
	case types.Int:
		t.Int(int64(v))
	case types.Uint:
		t.Uint(uint64(v))
	case types.Double:
		t.Float64(float64(v))
	case decimal:
		t.Number(v.String())
	case types.String:
		t.String(string(v))
	case types.Bytes:
		t.Bytes(v)
	case types.Timestamp:
		storeTimestamp(t, v.Time)
	case types.Duration:
		t.Time(v.Nanoseconds(), sdk.Nanoseconds)
	case *object:
		t.Copy(v.v)
	case traits.Lister:
		return storeList(t, v)
	case traits.Mapper:
		return storeMap(t, v)
	default:
		return fmt.Errorf("no column can hold a result of type %s", result.Type().TypeName())
	}
	return t.Err()
}

func storeList(t *value.Tree, list traits.Lister) (err error) {
	defer t.End(t.BeginList())
	for it := list.Iterator(); err == nil && it.HasNext() == types.True; {
		err = Store(t, it.Next())
	}
	return err
}

func storeMap(t *value.Tree, m traits.Mapper) error {
	defer t.End(t.BeginObject())
	keys := sortedKeys(m)
	if err := checkKeys(keys); err != nil {
		return err
	}
	for _, key := range keys {
		t.Name(keyName(key))
		if err := Store(t, m.Get(key)); err != nil {
			return err
		}
	}
	return nil
}

func checkKeys(sorted []Val) error {
	for i, key := range sorted {
		if isNull(key) || types.IsError(key.ConvertToType(types.StringType)) {
			return fmt.Errorf("a key of type %s cannot name a field", key.Type().TypeName())
		}
		if i > 0 && keyName(key) == keyName(sorted[i-1]) {
			return fmt.Errorf("two keys name the field %.40q", keyName(key))
		}
	}
	return nil
}
