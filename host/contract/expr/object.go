package expr

import (
	"reflect"
	"slices"
	"strings"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/twg-io/twg/host/contract/value"
)

// object is a map of CEL that is built only if more than a few fields are asked for.
type object struct {
	v       value.Value
	member  func(value.Value) Val
	partial bool // something in it is withheld
	lookups int
	built   traits.Mapper
}

func (o *object) Find(key Val) (Val, bool) {
	name, ok := key.(types.String)
	if o.lookups++; !ok || o.lookups > 8 {
		return o.whole().Find(key)
	}
	if field := o.v.Field(string(name)); field != nil {
		return o.member(field), true
	}
	return nil, false
}

func (o *object) whole() traits.Mapper {
	if o.built == nil {
		fields := map[Val]Val{}
		for m := range o.v.Members() {
			fields[types.String(strings.Clone(m.Name()))] = o.member(m)
		}
		o.built = types.NewRefValMap(types.DefaultTypeAdapter, fields)
	}
	return o.built
}

// Iterator has an order, because a rebuilt row must equal the live one.
func (o *object) Iterator() traits.Iterator {
	return types.NewRefValList(types.DefaultTypeAdapter, sortedKeys(o.whole())).Iterator()
}

func sortedKeys(m traits.Mapper) (keys []Val) {
	for it := m.Iterator(); it.HasNext() == types.True; {
		keys = append(keys, it.Next())
	}
	slices.SortFunc(keys, func(a, b Val) int { return strings.Compare(keyName(a), keyName(b)) })
	return keys
}

func keyName(key Val) string {
	name, _ := key.ConvertToType(types.StringType).(types.String)
	return string(name)
}

func (o *object) Type() ref.Type                              { return types.MapType }
func (o *object) Value() any                                  { return o.whole().Value() }
func (o *object) Contains(key Val) Val                        { return o.whole().Contains(key) }
func (o *object) Get(key Val) Val                             { return o.whole().Get(key) }
func (o *object) Size() Val                                   { return o.whole().Size() }
func (o *object) IsZeroValue() bool                           { return o.Size() == types.IntZero }
func (o *object) Equal(other Val) Val                         { return o.whole().Equal(other) }
func (o *object) ConvertToType(t ref.Type) Val                { return o.whole().ConvertToType(t) }
func (o *object) ConvertToNative(t reflect.Type) (any, error) { return o.whole().ConvertToNative(t) }
