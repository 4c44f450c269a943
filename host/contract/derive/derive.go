// Package derive holds the rules by which the types of any schema language become
// column types.
package derive

import (
	"slices"

	"github.com/twg-io/twg/sdk"
)

const (
	maxPrecision = 38
	maxDepth     = 8
	maxFields    = 10_000
)

// JSON is the type of whatever has no better one.
var JSON = sdk.Type{Kind: sdk.TypeJSON}

// Decimal is the nearest type that a column can have. A precision of zero is unknown.
func Decimal(precision, scale int) sdk.Type {
	if scale > maxPrecision {
		return JSON
	}
	if precision <= 0 || precision > maxPrecision || scale < 0 {
		precision = maxPrecision
	}
	return sdk.Type{Kind: sdk.TypeDecimal, Precision: max(precision, scale), Scale: max(scale, 0)}
}

// Timestamp is an instant, or what a clock showed if local.
func Timestamp(unit sdk.TimeUnit, local bool) sdk.Type {
	return sdk.Type{Kind: sdk.TypeTimestamp, Unit: unit, Local: local}
}

// Nesting keeps a type finite and small although a schema may contain itself, or
// double in size with each level. Its keys are any comparable name of a type.
type Nesting struct {
	open   []any
	fields int
}

// Struct is a struct of the fields, or JSON if that cannot be.
func (n *Nesting) Struct(key any, fields func() []sdk.Column) sdk.Type {
	return n.inside(key, func() sdk.Type {
		columns := fields()
		if n.fields += len(columns); len(columns) == 0 {
			return JSON
		}
		return sdk.Type{Kind: sdk.TypeStruct, Fields: columns}
	})
}

// List is a list of elem, or JSON if that cannot be.
func (n *Nesting) List(key any, elem func() sdk.Type) sdk.Type {
	return n.inside(key, func() sdk.Type { return sdk.Type{Kind: sdk.TypeList, Elem: new(elem())} })
}

func (n *Nesting) inside(key any, build func() sdk.Type) sdk.Type {
	if len(n.open) == maxDepth || n.fields > maxFields || slices.Contains(n.open, key) {
		return JSON
	}
	n.open = append(n.open, key)
	defer func() { n.open = n.open[:len(n.open)-1] }()
	return build()
}
