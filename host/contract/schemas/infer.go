package schemas

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

var fileFormats = map[string]spec.Format{".avsc": spec.Avro, ".proto": spec.Protobuf, ".json": spec.JSON}

// Infer writes the contract for a schema file or a subject. The notes say where it guessed.
func Infer(ctx context.Context, name string, from spec.Schema) (c spec.Contract, notes []string, err error) {
	s, err := open(ctx, from)
	if err != nil {
		return c, nil, err
	}
	c = spec.Contract{Name: name, Format: s.format, Schema: from}
	if all := s.messages(); from.Message == "" && len(all) > 1 {
		c.Schema.Message = all[0]
		notes = append(notes, fmt.Sprintf("The schema describes %q; this is the first.", all))
	}
	whole, err := s.describe(c.Schema.Message)
	if err != nil {
		return c, nil, err
	}
	if c.Doc = whole.Doc; isEnvelope(whole) {
		c.Envelope = spec.Debezium
	} else if s.isFlattened(whole) {
		c.Envelope = spec.Connect
	}
	c.Columns, err = columns(c, whole)
	return c, slices.Concat(notes, inferKey(ctx, &c), typeNotes(c.Columns)), err
}

// isFlattened also goes by the name that Debezium gives a row: prefix.schema.table.Value.
func (s *schema) isFlattened(whole sdk.Column) bool {
	names, deleted := s.messages(), fieldOf(whole, spec.DeletedField)
	return deleted != nil && deleted.Type.Kind == sdk.TypeString ||
		s.format == spec.Avro && len(names) == 1 && strings.HasSuffix(names[0], ".Value") && strings.Count(names[0], ".") >= 3
}

func open(ctx context.Context, from spec.Schema) (*schema, error) {
	if format, ok := fileFormats[filepath.Ext(from.File)]; ok {
		return parseFile(ctx, format, from.File)
	}
	if from.File != "" || from.Registry == nil {
		return nil, errors.New("name a registry and a subject, or a schema file that ends in .avsc, .proto or .json")
	}
	client, err := registry.New(*from.Registry, nil)
	if err != nil {
		return nil, err
	}
	found, err := client.BySubject(ctx, from.Subject, from.Version)
	if err != nil {
		return nil, err
	}
	return parseRegistered(ctx, found, registry.Own) // it reads no records
}

// inferKey makes the fields of the topic's keys the primary key, if all are columns.
func inferKey(ctx context.Context, c *spec.Contract) (notes []string) {
	topic, ok := strings.CutSuffix(c.Schema.Subject, "-value")
	if !ok {
		return nil
	}
	names, err := fieldNames(ctx, spec.Schema{Registry: c.Schema.Registry, Subject: topic + "-key"})
	if err != nil && !errors.Is(err, registry.ErrNotFound) {
		return []string{fmt.Sprintf("The primary key is unknown: %v.", err)}
	}
	place := func(name string) int {
		return slices.IndexFunc(c.Columns, func(column spec.Column) bool { return column.Name == name })
	}
	if len(names) == 0 || slices.ContainsFunc(names, func(name string) bool { return place(name) < 0 }) {
		return nil
	}
	for _, name := range names {
		c.Columns[place(name)].Nullable = false
	}
	c.PrimaryKey = names
	return []string{fmt.Sprintf("The primary key has the fields of the subject %q.", topic+"-key")}
}

func fieldNames(ctx context.Context, from spec.Schema) (names []string, _ error) {
	s, err := open(ctx, from)
	if err != nil {
		return nil, err
	}
	whole, err := s.describe("")
	for _, f := range whole.Type.Fields {
		names = append(names, f.Name)
	}
	return names, err
}

func typeNotes(columns []spec.Column) (notes []string) {
	for _, c := range columns {
		if reflect.DeepEqual(c.Type, derive.AnyDecimal) {
			notes = append(notes, fmt.Sprintf("%s: %s is a guess if each value brings its own scale.", c.Name, c.Type))
		}
	}
	return notes
}
