package schemas

import (
	"strings"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/spec"
)

const confluentFraming, headerFraming, noFraming = "confluent", "header", "none"

func isFramed(s spec.Schema) bool {
	return s.FramingInEffect() == confluentFraming || s.Framing == headerFraming
}

// checkSettings finds the attributes about schemas that do not go together.
func checkSettings(c *spec.Contract) error {
	s, binary := c.Schema, c.Format == spec.Avro || c.Format == spec.Protobuf
	var all contract.Problems
	forbid := func(wrong bool, attribute, summary, detail string) {
		if wrong {
			all = append(all, problem(c, attribute, summary, detail)...)
		}
	}
	forbid(binary && s.Registry == nil && s.File == "", "format", "Missing schema", "Set registry or schema_file")
	onlyForKeys := c.Format.Primitive() && len(c.Columns) > 0 && s.Registry != nil && isFramed(s) && s == spec.Schema{Registry: s.Registry, Framing: s.Framing}
	forbid(!binary && c.Format != spec.JSON && s != spec.Schema{} && !onlyForKeys, "format", "Format without schemas", `Only "avro", "protobuf" and "json" have one`)
	forbid(s.Framing != "" && !isFramed(s) && s.Framing != noFraming, "framing", "Unknown framing", `Use "confluent", "header" or "none"`)
	forbid(s.Subject != "" && (s.Registry == nil || s.File != ""), "subject", "Unused subject", "A subject needs a registry and no schema_file")
	forbid(s.Version != 0 && (s.Registry == nil || s.File != ""), "version", "Unused version", "A version needs a registry and no schema_file")
	forbid(s.Version < 0, "version", "Invalid version", "Versions count from 1. Leave it out for the latest")
	forbid(strings.HasPrefix(s.Subject, ":."), "subject", "Subject with a context",
		"Schema ids differ between contexts, so end the registry's url with /contexts/.NAME instead")
	forbid(!binary && s.Message != "", "message", "Unused message", "Only Avro and Protobuf records have a name. Use when to tell others apart")
	forbid(s.KeyMessage != "" && s.KeyFile+s.File == "", "key_message", "Unused key_message", "Set key_schema_file too")
	return all.Err()
}

func problem(c *spec.Contract, attribute, summary, detail string) contract.Problems {
	return contract.Problems{{Contract: c.Name, Attribute: attribute, Summary: summary, Detail: detail + ".", Offset: -1}}
}
