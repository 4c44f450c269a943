package pages

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/parquet-go/parquet-go"
)

// Copy adds all values of the same column in a row group of another file.
func (c *Column) Copy(ctx context.Context, chunk parquet.ColumnChunk) error {
	return EachValue(ctx, chunk, c.add)
}

// EachValue calls f with each value of a chunk, which is good until f returns.
func EachValue(ctx context.Context, chunk parquet.ColumnChunk, f func(parquet.Value)) error {
	pages := chunk.Pages()
	defer pages.Close()
	var values []parquet.Value
	for left := chunk.NumValues(); left > 0; left -= int64(len(values)) {
		page, err := pages.ReadPage()
		if err != nil {
			return fmt.Errorf("read a page with %d values to go: %w", left, err)
		}
		if values, err = valuesOf(page, values); err == nil {
			for _, v := range values {
				f(v)
			}
		}
		parquet.Release(page)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func valuesOf(page parquet.Page, buf []parquet.Value) ([]parquet.Value, error) {
	buf = slices.Grow(buf[:0], int(page.NumValues()))[:page.NumValues()]
	for r, rest := page.Values(), buf; len(rest) > 0; {
		n, err := r.ReadValues(rest)
		if n == 0 {
			return nil, fmt.Errorf("a page lacks %d values: %w", len(rest), cmp.Or(err, io.ErrNoProgress))
		}
		rest = rest[n:]
	}
	return buf, nil
}

func (c *Column) add(v parquet.Value) {
	switch rep := v.RepetitionLevel(); {
	case v.DefinitionLevel() < c.leaf.MaxDefinitionLevel:
		c.Null(rep, v.DefinitionLevel())
	case c.kind == parquet.Boolean:
		c.Bool(rep, v.Boolean())
	case c.kind == parquet.Int32:
		c.Int32(rep, v.Int32())
	case c.kind == parquet.Int64:
		c.Int64(rep, v.Int64())
	case c.kind == parquet.Float:
		c.Int32(rep, int32(math.Float32bits(v.Float())))
	case c.kind == parquet.Double:
		c.Int64(rep, int64(math.Float64bits(v.Double())))
	case c.kind == parquet.ByteArray:
		c.Bytes(rep, v.ByteArray())
	default:
		c.Fixed(rep, v.ByteArray())
	}
}
