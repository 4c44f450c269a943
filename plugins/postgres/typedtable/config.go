// Package typedtable writes the rows of contracts into their tables. All writing
// happens in a transaction that the caller commits along with its coverage.
package typedtable

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/postgres/copyvalue"
	"github.com/twg-io/twg/sdk"
)

// Config says which tables there are and how they are written.
type Config struct {
	Pattern   Pattern
	Contracts []sdk.Contract
	Upsert    bool
	// RememberDeletes keeps rows out that arrive after a newer delete.
	RememberDeletes bool
	// Create allows making a contract's table.
	Create bool

	examined *examined // set by Sharing
}

func (c Config) contract(name string) *sdk.Contract {
	if i := slices.IndexFunc(c.Contracts, func(k sdk.Contract) bool { return k.Name == name }); i >= 0 {
		return &c.Contracts[i]
	}
	return nil
}

// route leaves out a topic that neither names the table nor stands in the pipeline
// file: there may be one for each of a source's files.
func (c Config) route(topic, contract string) route {
	if k := c.contract(contract); k != nil && !c.Pattern.byTopic() && !slices.Contains(k.Topics, topic) {
		topic = ""
	}
	return route{topic, contract}
}

// Family is the same for topics that may share a table. Their contracts do not tell:
// a topic can have several, and any topic may come to use one.
func (c Config) Family(topic string) string {
	if c.Pattern.byTopic() {
		return topic
	}
	return ""
}

// routes are those that are known before a record has come.
func (c Config) routes() (out []route) {
	for _, k := range c.Contracts {
		for _, topic := range k.Topics {
			out = append(out, route{topic, k.Name})
		}
		if len(k.Topics) == 0 && !c.Pattern.byTopic() {
			out = append(out, route{contract: k.Name})
		}
	}
	return out
}

// Tables are the names that are known before a record has come.
func (c Config) Tables() (out []string) {
	for _, r := range c.routes() {
		out = append(out, c.Pattern.names(r)[0])
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Check finds the problems that show without a database.
func (c Config) Check() (diags sdk.Diagnostics) {
	if len(c.Contracts) == 0 {
		diags.Errorf("mode", "A typed table needs a contract", "Give the pipeline a contract (twg contract infer prints one), or remove mode to store raw records.")
	}
	for _, k := range c.Contracts {
		if c.Upsert && len(k.PrimaryKey) == 0 && len(k.Columns) > 0 {
			diags.Errorf("mode", "Upsert needs a primary key", fmt.Sprintf("Set primary_key in contract %q.", k.Name))
		}
		for _, col := range k.Columns {
			if problem := unusable(col); problem != "" {
				diags.Errorf("mode", "PostgreSQL cannot have this column", fmt.Sprintf("Column %q of contract %q %s.", col.Name, k.Name, problem))
			}
		}
	}
	if err := c.checkRoutes(); err != nil {
		diags.Errorf("table", "Two tables would have one name", "The "+err.Error()+".")
	}
	return diags
}

var systemColumns = []string{"tableoid", "xmin", "cmin", "xmax", "cmax", "ctid"}

func unusable(col sdk.Column) string {
	const rename = "; rename it, and name its field with from"
	switch {
	case len(col.Name) > maxName || strings.ContainsRune(col.Name, 0):
		return "has a name of more than 63 bytes, or with U+0000" + rename
	case slices.Contains(systemColumns, col.Name) || strings.HasPrefix(col.Name, "_twg_"):
		return "has a reserved name" + rename
	case copyvalue.Declare(col.Type) == "":
		return "has a type that this plugin does not know; upgrade the plugin"
	}
	return ""
}

func (c Config) checkRoutes() error {
	users := map[string]route{}
	for _, r := range c.routes() {
		for _, name := range c.Pattern.names(r) {
			if other, used := users[name]; used && c.apart(r, other) {
				return collision(name, other, r)
			}
			users[name] = r
		}
	}
	return nil
}

// apart reports that two routes are meant to have different tables.
func (c Config) apart(a, b route) bool {
	return a.contract != b.contract || c.Pattern.byTopic() && a.topic != b.topic
}

func collision(name string, a, b route) error {
	return sdk.Errorf(sdk.KindFatal, "", `table %s would serve both %s and %s; choose a name that tells them apart, such as "{contract}" or "{topic}_{contract}"`, quote(name), a, b)
}
