package config

import (
	"errors"
	"fmt"
	"net/url"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/twg-io/twg/host/contract/spec"
)

var registryAttributes = []attribute[*spec.Registry]{
	{"url", cty.String, "", setRegistryURL},
	textAttribute("username", func(r *spec.Registry) *string { return &r.Username }),
	textAttribute(passwordName, func(r *spec.Registry) *string { return &r.Password }),
	textAttribute(tokenName, func(r *spec.Registry) *string { return &r.Token }),
	textAttribute("ca_file", func(r *spec.Registry) *string { return &r.CAFile }),
	textAttribute("cert_file", func(r *spec.Registry) *string { return &r.CertFile }),
	textAttribute("key_file", func(r *spec.Registry) *string { return &r.KeyFile }),
	{"avro_references", cty.String, "", setAvroReferences},
}

// passwordName is, like tokenName, an attribute whose text no diagnostic shows.
const passwordName = "password"

// standInURL lets contracts be checked whose registry has mistakes or lacks its
// secrets. Such a file is never run.
const standInURL = "https://registry.invalid"

func setRegistryURL(r *spec.Registry, v cty.Value) error {
	r.URL = v.AsString()
	u, err := url.Parse(r.URL)
	switch {
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
		return errors.New(`Write the registry's address with http:// or https://, like "https://registry:8081".`)
	case u.User != nil:
		return errors.New("Take the login out of the address, and set username and password.")
	}
	return nil
}

func setAvroReferences(r *spec.Registry, v cty.Value) error {
	if r.AvroReferences = v.AsString(); r.AvroReferences != "first" && r.AvroReferences != "last" {
		return errors.New(`Write "first" or "last".`)
	}
	return nil
}

func (d *decoder) addRegistry(c *Config, b *hclsyntax.Block) {
	r := &spec.Registry{Name: d.labels(b, "name")[0]}
	at := decodeBlock(d, b, registryAttributes, r, "url")
	d.doc.secrets.add(r.Password)
	d.doc.secrets.add(r.Token)
	d.doc.secrets.classifyText(r.URL, false, true)
	if at.doubtful || !d.checkLogin(at) {
		*r = spec.Registry{Name: r.Name, URL: standInURL}
	}
	if c.Registries[r.Name] != nil {
		d.problem(at.def, "Registry name used twice", fmt.Sprintf("There is a registry %q above. Give each its own name.", r.Name))
		return
	}
	c.Registries[r.Name] = r
}

func (d *decoder) checkLogin(b block) (ok bool) {
	before := len(d.diags)
	for _, pair := range [][2]string{{"username", passwordName}, {passwordName, "username"}, {"cert_file", "key_file"}, {"key_file", "cert_file"}} {
		if b.has(pair[0]) && !b.has(pair[1]) {
			d.problem(b.at(pair[0]), "Missing attribute", fmt.Sprintf("%s needs %s beside it.", pair[0], pair[1]))
		}
	}
	if b.has(tokenName) && b.has("username") {
		d.problem(b.at(tokenName), "Two ways to log in", "Set either token, or username and password.")
	}
	return len(d.diags) == before
}
