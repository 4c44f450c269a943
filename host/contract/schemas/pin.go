package schemas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
)

func readFiles(ctx context.Context, c *spec.Contract, r *reading) (err error) {
	if c.Schema.File != "" {
		if r.value.schema, err = parseFile(ctx, c.Format, c.Schema.File); err != nil {
			return problem(c, "schema_file", "Unusable schema file", err.Error())
		}
	}
	if c.Schema.KeyFile != "" {
		if r.key.schema, err = parseFile(ctx, c.Format, c.Schema.KeyFile); err != nil {
			return problem(c, "key_schema_file", "Unusable schema file", err.Error())
		}
	} else if c.Schema.KeyMessage != "" {
		r.key.schema = r.value.schema
	}
	return nil
}

// needsPin is false for a contract that can start while its registry is down.
func needsPin(c *spec.Contract) bool {
	s := c.Schema
	return s.Registry != nil && s.File == "" && (s.Subject != "" || s.Version != 0 || len(c.Columns) == 0 || !isFramed(s))
}

func (l *loader) pin(ctx context.Context, c *spec.Contract, r *reading) error {
	subject := cmp.Or(c.Schema.Subject, defaultSubject(c.Name, l.routes))
	switch {
	case !needsPin(c):
		return nil
	case subject == "":
		return problem(c, "registry", "Missing subject", "Set subject. It defaults to TOPIC-value only if exactly one named topic uses the contract")
	case l.Offline:
		return nil
	}
	found, err := fetchSubject(ctx, c, r.catalog.client, subject)
	if err != nil {
		return err
	}
	if r.value.schema, err = parseRegistered(ctx, found, r.catalog.choice); err != nil {
		return problem(c, "subject", "Invalid schema", fmt.Sprintf("Version %d of %q: %v", found.Version, subject, err))
	}
	id := registry.ID{Number: found.ID}
	r.catalog.put(id, entry{schema: &issued{schema: r.value.schema, id: id, confirmed: time.Now()}})
	l.loaded.Pins = append(l.loaded.Pins, Pin{c.Name, subject, found.Version, found.ID})
	l.loaded.registries[c.Name] = r.catalog.client
	return nil
}

func fetchSubject(ctx context.Context, c *spec.Contract, from *registry.Client, subject string) (*registry.Schema, error) {
	found, err := from.BySubject(ctx, subject, c.Schema.Version)
	switch {
	case errors.Is(err, registry.ErrNotFound) && c.Schema.Version != 0:
		return nil, problem(c, "version", "Unknown subject or version", err.Error()+". Check both; a schema that was deleted and registered again has a new version")
	case errors.Is(err, registry.ErrNotFound):
		return nil, problem(c, "subject", "Unknown subject or version", err.Error()+". Register the schema first, or set another subject. If it was deleted, set schema_file instead")
	case errors.Is(err, registry.ErrRejected):
		return nil, problem(c, "registry", "Unusable registry", err.Error())
	case err != nil:
		return nil, fmt.Errorf("contract %q: %w", c.Name, err)
	case found.Format != c.Format:
		return nil, problem(c, "format", "Wrong format", fmt.Sprintf("The subject %q has the format %q", subject, found.Format))
	}
	return found, nil
}

func defaultSubject(contract string, routes spec.Routes) (subject string) {
	for topic, contracts := range routes.Topics {
		if !slices.Contains(contracts, contract) {
			continue
		}
		if subject != "" {
			return ""
		}
		subject = topic + "-value"
	}
	return subject
}

// complete checks the messages that c names, and gives it columns if it has none.
func complete(c *spec.Contract, r *reading) error {
	anonymous := c.Format == spec.Protobuf && !r.framed
	if err := r.key.check(anonymous); err != nil {
		return problem(c, "key_message", "Unknown message", err.Error())
	}
	if err := r.value.check(anonymous || len(c.Columns) == 0); err != nil {
		return problem(c, "message", "Unknown message", err.Error())
	}
	if r.value.schema == nil || len(c.Columns) > 0 {
		return nil
	}
	whole, err := r.value.schema.describe(c.Schema.Message)
	if err == nil {
		c.Doc = cmp.Or(c.Doc, whole.Doc)
		c.Columns, err = columns(*c, whole)
	}
	if err != nil {
		return problem(c, "", "No columns in the schema", "The schema gives no columns: "+err.Error())
	}
	return nil
}

// check reports a message that the schema lacks, or none where one is needed.
func (e expected) check(needed bool) error {
	if e.schema == nil || e.schema.format == spec.JSON {
		return nil
	}
	if all := e.schema.messages(); needed && e.message == "" && len(all) > 1 {
		return fmt.Errorf("The schema describes %q. Name one of them with message, or with key_message for keys", all)
	}
	if _, err := e.schema.describe(e.message); err != nil {
		return fmt.Errorf("Use a full name: %w", err)
	}
	return nil
}
