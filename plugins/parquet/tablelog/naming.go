package tablelog

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/twg-io/twg/sdk"
)

// Naming says which table a row goes to: a name with {contract} and {topic}.
type Naming string

const (
	byContract = "{contract}"
	byTopic    = "{topic}"
	// maxName is well below what file systems allow.
	maxName = 200
)

var validNaming = regexp.MustCompile(`^([A-Za-z0-9]|\{contract\}|\{topic\})([A-Za-z0-9_.-]|\{contract\}|\{topic\})*$`)

// Check says why n cannot name the tables of the contracts.
func (n Naming) Check(contracts []sdk.Contract) error {
	if n == "" {
		return nil
	}
	if !validNaming.MatchString(string(n)) {
		return errors.New(`Use letters, digits, "_", "-", ".", {contract} and {topic}, and do not begin with punctuation.`)
	}
	owners := map[string]string{}
	for _, c := range contracts {
		for _, name := range n.Known(&c) {
			if other, taken := owners[name]; taken && other != c.Name {
				return fmt.Errorf("Contracts %q and %q would share the table %q: put {contract} into the name.", other, c.Name, name)
			}
			owners[name] = c.Name
		}
	}
	return nil
}

// ByTopic reports that new topics can bring new tables.
func (n Naming) ByTopic() bool { return strings.Contains(string(n), byTopic) }

// Known returns the tables of c that are known before any record.
func (n Naming) Known(c *sdk.Contract) (names []string) {
	if !n.ByTopic() {
		return []string{n.of(c.Name, "")}
	}
	for _, topic := range c.Topics {
		names = append(names, n.of(c.Name, topic))
	}
	return names
}

func (n Naming) of(contract, topic string) string {
	name := strings.NewReplacer(byContract, escape(contract), byTopic, escape(topic)).Replace(string(n))
	if len(name) > maxName {
		return fmt.Sprintf("%s~%.8x", name[:maxName], sha256.Sum256([]byte(name)))
	}
	if stem, ok := strings.CutSuffix(name, ".parquet"); ok { // it would be taken for a file
		return stem + "~2Eparquet"
	}
	return name
}

// escape makes any text part of a folder's name that no reader hides or interprets.
func escape(text string) string {
	var out []byte
	for i, c := range []byte(text) {
		if 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9' || c == '-' || i > 0 && (c == '_' || c == '.') {
			out = append(out, c)
		} else {
			out = fmt.Appendf(out, "~%02X", c)
		}
	}
	return cmp.Or(string(out), "~")
}
