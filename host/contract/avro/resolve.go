package avro

import (
	"slices"

	"github.com/twg-io/twg/host/contract/value"
)

// maxPairs bounds the work for two schemas, which can grow with the product of their sizes.
const maxPairs = 100_000

// As returns a schema that decodes what s wrote the way reader describes it: with
// the reader's names for renamed fields, and its defaults for missing ones. What
// the reader does not know is kept, and whether a value fits is for its column to say.
func (s *Schema) As(reader *Schema) *Schema { return resolver{}.resolve(s, reader) }

// resolver has the result for each writer and reader, which ends a recursion.
type resolver map[[2]*Schema]*Schema

func (r resolver) resolve(writer, reader *Schema) *Schema {
	pair := [2]*Schema{writer, reader}
	if writer.kind != kindUnion {
		reader = reader.counterpart(writer)
	}
	if reader == nil || len(r) > maxPairs {
		return writer
	}
	if r[pair] == nil {
		r[pair] = new(*writer)
		r[pair].tagged = pair[1].severalRecords
		r.adapt(r[pair], reader)
	}
	return r[pair]
}

func (r resolver) adapt(s, reader *Schema) {
	switch s.kind {
	case kindUnion:
		s.branches = slices.Clone(s.branches)
		for i, b := range s.branches {
			s.branches[i] = r.resolve(b, reader)
		}
	case kindArray, kindMap:
		s.items = r.resolve(s.items, reader.items)
	case kindRecord:
		if s.renames(reader) {
			s.name = reader.name
		}
		s.fields = r.fields(s.fields, reader.fields)
	default:
		s.promote(reader)
	}
}

// promote gives a plain value the reader's meaning. The writer's own always wins:
// its milliseconds do not become the reader's microseconds.
func (s *Schema) promote(reader *Schema) {
	if !s.meansMore() && s.size == reader.size {
		s.retyped = s.kind != reader.kind
		s.kind, s.logical, s.connect, s.scale = reader.kind, reader.logical, reader.connect, reader.scale
	}
}

// likenesses are tried in order.
var likenesses = []func(w, r *Schema) bool{
	func(w, r *Schema) bool { return w.kind == r.kind && w.name == r.name },
	func(w, r *Schema) bool {
		return w.kind == r.kind && (w.renames(r) || shortName(w.name) == shortName(r.name))
	},
	func(w, r *Schema) bool {
		return w.kind == kindBytes && r.kind == kindString || w.kind == kindString && r.kind == kindBytes && !r.meansMore()
	},
}

func (s *Schema) counterpart(writer *Schema) *Schema {
	for _, alike := range likenesses {
		for _, b := range s.choices() {
			if alike(writer, b) {
				return b
			}
		}
	}
	return nil
}

func (r resolver) fields(written, wanted []field) []field {
	out := slices.Clone(written)
	places := match(written, wanted)
	unknown := unknownAt(written, places)
	for at, f := range wanted {
		if i, ok := places[f.name]; ok {
			out[i].name, out[i].schema = f.name, r.resolve(out[i].schema, f.schema)
		} else if f.filler = f.encodedDefault(); f.filler != nil {
			f.assumed = f.schema.assumptionFor(unknown[at])
			out = append(out, f)
		}
	}
	return out
}

// unknownAt has the types of the fields that are not wanted, by place.
func unknownAt(written []field, places map[string]int) map[int]*Schema {
	unknown := map[int]*Schema{}
	for i, f := range written {
		unknown[i] = f.schema
	}
	for _, i := range places {
		delete(unknown, i)
	}
	return unknown
}

func (s *Schema) assumptionFor(inPlace *Schema) value.Assumption {
	fits := func(b *Schema) bool { return b.kind != kindNull && s.counterpart(b) != nil }
	if inPlace != nil && slices.ContainsFunc(inPlace.choices(), fits) {
		return value.Displaced
	}
	return value.Lacking
}

// match says where the writer has each wanted field. The aliases of both count,
// because either can be the newer schema.
func match(written, wanted []field) map[string]int {
	places, taken := map[string]int{}, map[int]bool{}
	writers, readers := indexByName(written), indexByName(wanted)
	pair := func(writerName, readerName string) {
		i, isWritten := writers[writerName]
		_, isWanted := readers[readerName]
		if _, placed := places[readerName]; isWritten && isWanted && !placed && !taken[i] {
			places[readerName], taken[i] = i, true
		}
	}
	for _, f := range wanted {
		pair(f.name, f.name)
	}
	for _, f := range wanted {
		for _, alias := range f.aliases {
			pair(alias, f.name)
		}
	}
	for _, f := range written {
		for _, alias := range f.aliases {
			pair(f.name, alias)
		}
	}
	return places
}

func indexByName(fields []field) map[string]int {
	index := make(map[string]int, len(fields))
	for i, f := range fields {
		index[f.name] = i
	}
	return index
}
