package contract

import (
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
)

func (c *compiler) checkRecordKeys() {
	s := &c.spec
	c.require(s.Keys.Format == "" || s.Schema.KeyFile+s.Schema.KeyMessage == "",
		"key_format", "Two formats for keys", "Set either key_format or a schema for keys.")
	c.require(s.Tombstones != spec.RowTombstones || !c.enveloped(),
		"tombstones", "Tombstones in an envelope", `A change event's tombstone has no row. To keep deletes, add a column for the operation.`)
	c.require(s.Tombstones != spec.RowTombstones || s.Schema.Message == "" && !c.whenReadsValue(),
		"tombstones", "Tombstones that cannot be told apart", "A tombstone has no value and no message. Choose this contract's records by key, headers or topic.")
}

func (c *Contract) whenReadsValue() bool {
	return c.when != nil && slices.ContainsFunc(slices.Collect(c.when.Inputs()), func(i int) bool {
		return recordVariables[i].Name == "value" || recordVariables[i].Name == "schema"
	})
}

// checkOrigin refuses a column that no record of the contract can fill.
func (c *compiler) checkOrigin(f *field) {
	const attribute, summary = "from", "Invalid source"
	s := &c.spec
	c.require(f.origin != fromValue || f.path == nil || !s.Format.Primitive(), attribute, summary, `A value of format %s has no fields. Write from = "value".`, s.Format)
	c.require(f.origin != fromKey || f.path == nil || s.Keys.Format == "", attribute, summary, `A key of format %s has no fields. Write from = "key".`, s.Keys.Format)
	c.require(f.origin != fromWindowStart || s.Keys.Window != "", attribute, summary, "This needs key_window.")
	c.require(f.origin != fromWindowEnd || s.Keys.Window == spec.SessionWindow, attribute, summary,
		`Only keys with key_window = "session" have the end. Compute a time window's, as in expr = "window_start + duration('5m')".`)
}

func (c *compiler) compileKey() {
	const attribute, summary = "primary_key", "Invalid primary key"
	for _, name := range c.spec.PrimaryKey {
		i := c.indexOf(name)
		if !c.require(i >= 0, attribute, summary, "There is no column %q.", name) {
			continue
		}
		f := c.fields[i]
		c.require(!f.inKey, attribute, summary, "Column %q is named twice.", name)
		c.require(!f.Nullable, attribute, summary, "Column %q is nullable, and a key cannot be null.", name)
		c.require(scalar(f.Type), attribute, summary, "Column %q is of type %s, which cannot be a key.", name, f.Type.Kind)
		c.key, f.inKey = append(c.key, i), true
	}
	c.findKeyLeaves()
	c.require(c.key == nil || c.spec.Keys.Window == "" || c.keyHas(fromWindowStart, fromWindowEnd), attribute, summary,
		`A key's windows would replace and delete each other. Include a column with from = "window_start".`)
}

// keyHas reports whether the primary key consists or is computed of a column with one of the origins.
func (c *Contract) keyHas(origins ...origin) bool {
	return slices.ContainsFunc(c.keyLeaves, func(i int) bool { return slices.Contains(origins, c.fields[i].origin) })
}

func (c *compiler) findKeyLeaves() {
	needed := slices.Clone(c.key)
	for i, f := range slices.Backward(c.fields) {
		switch {
		case !slices.Contains(needed, i):
		case f.program != nil:
			needed = slices.AppendSeq(needed, f.program.Inputs())
		default:
			c.keyLeaves = append(c.keyLeaves, i)
		}
	}
}
