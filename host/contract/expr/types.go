package expr

import (
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/sdk"
)

var scalars = map[sdk.TypeKind]*cel.Type{
	sdk.TypeBool: cel.BoolType, sdk.TypeInt32: cel.IntType, sdk.TypeInt64: cel.IntType,
	sdk.TypeFloat32: cel.DoubleType, sdk.TypeFloat64: cel.DoubleType, sdk.TypeDecimal: decimalType,
	sdk.TypeString: cel.StringType, sdk.TypeUUID: cel.StringType, sdk.TypeBytes: cel.BytesType,
	sdk.TypeDate: cel.TimestampType, sdk.TypeTimestamp: cel.TimestampType, sdk.TypeTime: cel.DurationType,
}

// structs tells the checker the fields of struct columns. At run time they are maps.
type structs struct {
	types.Provider
	fields map[string]map[string]*cel.Type
}

func (s *structs) typeOf(t sdk.Type) *cel.Type {
	switch scalar := scalars[t.Kind]; {
	case t.Kind == sdk.TypeStruct:
		return s.declare(t)
	case t.Kind == sdk.TypeList:
		return cel.ListType(s.typeOf(*t.Elem))
	case scalar == nil:
		return cel.DynType
	default:
		return scalar
	}
}

func (s *structs) declare(t sdk.Type) *cel.Type {
	fields := map[string]*cel.Type{}
	for _, f := range t.Fields {
		fields[f.Name] = s.typeOf(f.Type)
	}
	s.fields[t.String()] = fields
	return cel.ObjectType(t.String())
}

func (s *structs) FindStructType(name string) (*types.Type, bool) {
	if s.fields[name] != nil {
		return types.NewTypeTypeWithParam(cel.ObjectType(name)), true
	}
	return s.Provider.FindStructType(name)
}

func (s *structs) FindStructFieldType(name, field string) (*types.FieldType, bool) {
	if t := s.fields[name][field]; t != nil {
		return &types.FieldType{Type: t}, true
	}
	return s.Provider.FindStructFieldType(name, field)
}

var numbers = []sdk.TypeKind{sdk.TypeInt32, sdk.TypeInt64, sdk.TypeFloat32, sdk.TypeFloat64, sdk.TypeDecimal}

// destinations are the columns that can take a result.
var destinations = map[types.Kind][]sdk.TypeKind{
	types.BoolKind: {sdk.TypeBool}, types.BytesKind: {sdk.TypeBytes, sdk.TypeUUID},
	types.IntKind: append(numbers, sdk.TypeTimestamp), types.UintKind: numbers, types.DoubleKind: numbers,
	types.StringKind:    {sdk.TypeString, sdk.TypeUUID, sdk.TypeDate, sdk.TypeTime, sdk.TypeTimestamp},
	types.TimestampKind: {sdk.TypeTimestamp, sdk.TypeDate}, types.DurationKind: {sdk.TypeTime},
	types.MapKind: {sdk.TypeStruct}, types.StructKind: {sdk.TypeStruct},
}

func fits(got *cel.Type, want sdk.Type) bool {
	switch {
	case got.Kind() == types.DynKind || want.Kind == sdk.TypeJSON:
		return true
	case got.Kind() == types.ListKind:
		return want.Kind == sdk.TypeList && fits(got.Parameters()[0], *want.Elem)
	case got.TypeName() == decimalType.TypeName():
		return slices.Contains(numbers, want.Kind)
	}
	return slices.Contains(destinations[got.Kind()], want.Kind)
}
