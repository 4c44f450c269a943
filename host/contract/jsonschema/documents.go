package jsonschema

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
)

// documents reads schemas on demand, and follows $ref.
type documents struct {
	read   func(name string) (string, error)
	byName map[string]*resource
	absent map[string]error
	byID   map[string]*resource
	// around has the resource of each schema with a $ref.
	around map[any]*resource
	err    error
}

// resource is a document, or a schema within one that has an $id.
type resource struct {
	root, document value.Value
	// name is that of the document, and empty for the first.
	name, id string
	anchors  map[string]value.Value
}

func newDocuments(read func(string) (string, error)) documents {
	return documents{read: read, byName: map[string]*resource{}, absent: map[string]error{}, byID: map[string]*resource{}, around: map[any]*resource{}}
}

// load reads the document of a name. Its references are relative to place.
func (d *documents) load(name, place string) (*resource, error) {
	if d.byName[name] != nil || d.absent[name] != nil {
		return d.byName[name], d.absent[name]
	}
	var t value.Tree
	text, err := d.read(name)
	if err = cmp.Or(err, t.JSON([]byte(text))); err != nil {
		d.absent[name] = fmt.Errorf("%s: %w", name, err)
		return nil, d.absent[name]
	}
	d.byName[name] = d.index(t.Root(), &resource{t.Root(), t.Root(), place, place, map[string]value.Value{}})
	return d.byName[name], nil
}

// index notes the ids, anchors and references in v, and returns the resource of v.
func (d *documents) index(v value.Value, in *resource) *resource {
	id, anchor, _ := strings.Cut(text(v, "$id"), "#")
	if id != "" {
		in = &resource{v, in.document, in.name, resolve(in.id, id), map[string]value.Value{}}
		d.byID[in.id] = cmp.Or(d.byID[in.id], in)
	}
	if anchor = cmp.Or(text(v, "$anchor"), anchor); anchor != "" {
		in.anchors[anchor] = v
	}
	if text(v, "$ref") != "" {
		d.around[&v[0]] = in
	}
	for member := range v.Members() {
		d.index(member, in)
	}
	return in
}

// follow returns what the $ref of a schema leads to, or nil.
func (d *documents) follow(schema value.Value) value.Value {
	name, fragment, _ := strings.Cut(text(schema, "$ref"), "#")
	in := d.around[&schema[0]]
	if name != "" {
		var err error
		if in, err = d.find(in, name); err != nil {
			d.err = cmp.Or(d.err, err)
			return nil
		}
	}
	return in.at(unescaped(fragment))
}

// find tries the names under which directories and registries keep what a resource refers to.
func (d *documents) find(from *resource, ref string) (_ *resource, first error) {
	id := resolve(from.id, ref)
	if r := d.byID[id]; r != nil && r.name == from.name && r != from {
		return r, nil
	}
	beside := resolve(from.name, strings.TrimPrefix(ref, from.id[:strings.LastIndex(from.id, "/")+1]))
	for _, name := range []string{resolve(from.name, ref), id, ref, unescaped(beside)} {
		r, err := d.load(name, name)
		if !errors.Is(err, fs.ErrNotExist) {
			return r, err
		}
		first = cmp.Or(first, err)
	}
	if r := d.byID[id]; r != nil {
		return r, nil
	}
	return nil, first
}

// at falls back on the document, since some generators give every property an $id.
func (r *resource) at(fragment string) value.Value {
	if fragment != "" && fragment[0] != '/' {
		return r.anchors[fragment]
	}
	steps := value.Path(fragment)
	if found := r.root.At(steps); found != nil {
		return found
	}
	return r.document.At(steps)
}

// resolve keeps a path relative if base is.
func resolve(base, ref string) string {
	if b, err := url.Parse(base); err == nil && b.IsAbs() {
		if full, err := b.Parse(ref); err == nil {
			return full.String()
		}
	}
	if strings.Contains(ref, ":") || path.IsAbs(ref) {
		return ref
	}
	return path.Join(path.Dir(base), ref)
}

func unescaped(s string) string {
	plain, _ := url.PathUnescape(s)
	return cmp.Or(plain, s)
}

// text is empty unless the keyword is a string: a property may have a keyword's name.
func text(schema value.Value, keyword string) string {
	if v := schema.Field(keyword); v.Kind() == value.String {
		return v.Text()
	}
	return ""
}
