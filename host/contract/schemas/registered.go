package schemas

import (
	"context"
	"fmt"
	"strings"

	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
)

// registeredName stands for the file name that a registered schema lacks.
const registeredName = "schema"

// parseRegistered decides between several versions of a reference. Protobuf's fields have
// numbers, so a wrong guess does little harm. Avro needs the writer's choice, which may be empty.
func parseRegistered(ctx context.Context, r *registry.Schema, writers registry.Choice) (*schema, error) {
	switch {
	case r.Format == spec.Avro && writers != "":
		return parseChosen(ctx, r, writers)
	case r.Format == spec.Avro && len(r.Conflicts()) > 0:
		return parseForAnyWriter(ctx, r)
	case r.Format == spec.Protobuf:
		if s, err := parseChosen(ctx, r, registry.Own); err == nil {
			return s, nil
		}
	}
	return parseChosen(ctx, r, registry.First)
}

// parseForAnyWriter fails if it matters which client wrote a record.
func parseForAnyWriter(ctx context.Context, r *registry.Schema) (*schema, error) {
	first, firstErr := parseChosen(ctx, r, registry.First)
	last, lastErr := parseChosen(ctx, r, registry.Last)
	switch {
	case lastErr != nil:
		return first, firstErr
	case firstErr != nil || last.avro.Covers(first.avro):
		return last, nil
	case first.avro.Covers(last.avro):
		return first, nil
	}
	return nil, fmt.Errorf(`it refers to %s; set the registry's avro_references to "first" for Java producers or "last" for Python ones`, strings.Join(r.Conflicts(), ", and "))
}

func parseChosen(ctx context.Context, r *registry.Schema, c registry.Choice) (*schema, error) {
	var names []string
	texts := map[string]string{registeredName: r.Text}
	for i, ref := range r.Resolve(c) {
		name := ref.Name
		if r.Format == spec.Avro { // whose references go by the names inside them
			name = fmt.Sprint(i)
		}
		names, texts[name] = append(names, name), ref.Text
	}
	return parse(ctx, r.Format, append(names, registeredName), func(name string) (string, error) {
		if text, ok := texts[name]; ok {
			return text, nil
		}
		return "", notFound{name, "not among the schema's references"}
	})
}
