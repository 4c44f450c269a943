package wire

import (
	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

func toContract(c sdk.Contract) *twgpb.Contract {
	return &twgpb.Contract{Name: c.Name, Version: c.Version, Doc: text(c.Doc), Columns: each(c.Columns, toColumn),
		PrimaryKey: c.PrimaryKey, EventTime: c.EventTime, Indivisible: c.Indivisible, Topics: each(c.Topics, func(s string) []byte { return []byte(s) })}
}

func fromContract(c *twgpb.Contract) sdk.Contract {
	return sdk.Contract{Name: c.Name, Version: c.Version, Doc: c.Doc, Columns: each(c.Columns, fromColumn),
		PrimaryKey: c.PrimaryKey, EventTime: c.EventTime, Indivisible: c.Indivisible, Topics: each(c.Topics, func(b []byte) string { return string(b) })}
}

func toColumn(c sdk.Column) *twgpb.Column {
	return &twgpb.Column{Name: c.Name, Type: toColumnType(c.Type), Nullable: c.Nullable, Escapable: c.Escapable, Doc: text(c.Doc)}
}

func fromColumn(c *twgpb.Column) sdk.Column {
	return sdk.Column{Name: c.Name, Type: fromColumnType(c.Type), Nullable: c.Nullable, Escapable: c.Escapable, Doc: c.Doc}
}

func toColumnType(t sdk.Type) *twgpb.ColumnType {
	out := &twgpb.ColumnType{Kind: string(t.Kind), Precision: int32(t.Precision), Scale: int32(t.Scale),
		Unit: string(t.Unit), Local: t.Local, Fields: each(t.Fields, toColumn)}
	if t.Elem != nil {
		out.Elem = toColumnType(*t.Elem)
	}
	return out
}

func fromColumnType(t *twgpb.ColumnType) sdk.Type {
	out := sdk.Type{Kind: sdk.TypeKind(t.GetKind()), Precision: int(t.GetPrecision()), Scale: int(t.GetScale()),
		Unit: sdk.TimeUnit(t.GetUnit()), Local: t.GetLocal(), Fields: each(t.GetFields(), fromColumn)}
	if t.GetElem() != nil {
		elem := fromColumnType(t.Elem)
		out.Elem = &elem
	}
	return out
}
