package main

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/infer"
	"github.com/twg-io/twg/host/contract/schemas"
	"github.com/twg-io/twg/host/contract/spec"
)

func (c *inferCmd) ofSubject(ctx context.Context, file *config.Config, subject string) (*infer.Result, error) {
	registry, err := c.registry(file)
	if err != nil {
		return nil, err
	}
	return c.ofSchema(ctx, file.Secrets, strings.TrimSuffix(subject, "-value"), spec.Schema{Registry: registry, Subject: subject, Message: c.Message})
}

func (c *inferCmd) registry(file *config.Config) (*spec.Registry, error) {
	switch names := slices.Sorted(maps.Keys(file.Registries)); {
	case file.Registries[c.Registry] != nil:
		return file.Registries[c.Registry], nil
	case strings.Contains(c.Registry, "@"):
		return nil, usageError("--registry takes no login, which other users could see; name a pipeline file with a registry block instead")
	case c.registryByURL():
		return &spec.Registry{Name: "main", URL: c.Registry}, nil
	case c.Registry == "" && len(names) == 1:
		return file.Registries[names[0]], nil
	case len(names) > 0:
		return nil, usageError("name one of the file's registries with --registry: %s", strings.Join(names, ", "))
	}
	return nil, usageError("the schema of these records is in a registry: add --registry http://HOST:8081, or name a pipeline file with a registry block")
}

func (c *inferCmd) registryByURL() bool { return strings.Contains(c.Registry, "://") }

// registryBlock is empty unless the contract needs a registry that no file has yet.
func (c *inferCmd) registryBlock(contract spec.Contract) string {
	if !hasRegistry(contract) || !c.registryByURL() {
		return ""
	}
	return config.FormatRegistry(contract.Schema.Registry.Name, c.Registry) + "\n"
}

func (c *inferCmd) ofSchema(ctx context.Context, secrets *config.Secrets, origin string, from spec.Schema) (*infer.Result, error) {
	contract, notes, err := schemas.Infer(ctx, c.name(origin), from)
	code := exitUsage
	if errors.Is(err, schemas.ErrUnavailable) {
		code = exitEnvironment
	}
	return infer.FromSchema(contract, notes), shown(code, secrets, "read the schema", err)
}
