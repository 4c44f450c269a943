package config

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

const withContracts = `
pipeline "p" {
  granularity = "record"
  contract    = "rest"
  topic "orders" { contract = ["orders", "rest"] }
  source "named" {}
  sink "warehouse" "table" {}
}
contract "orders" {
  format   = "avro"
  registry = "main"
  column "amount" {
    type     = "decimal(38,2)"
    min      = -0.1
    max      = 123456789012345678901234567890123456.78
    default  = { a = [1, null] }
    accepted = [9007199254740993, "x"]
  }
  rule "r" { expr = "\"é\" == amuont" }
}
contract "rest" {}
registry "main" {
  url      = "https://registry"
  username = "me"
  password = "hunter2-literal"
}
`

func loadContracts(t *testing.T) *Config {
	t.Helper()
	c, diags := Load("in.hcl", []byte(withContracts), goldenEnv())
	if len(diags) > 0 {
		t.Fatal(diags)
	}
	return c
}

func TestRoutes(t *testing.T) {
	p := loadContracts(t).Pipelines[0]
	want := spec.Routes{Default: []string{"rest"}, Topics: map[string][]string{"orders": {"orders", "rest"}}}
	if !reflect.DeepEqual(p.Routes, want) || len(p.Contracts) != 2 || p.Contracts[1].Schema.Registry.Username != "me" {
		t.Errorf("routes %v, contracts %v", p.Routes, p.Contracts)
	}
	if p.Topics["orders"] != sdk.GranularityRecord {
		t.Error("a topic block that only names a contract has lost the pipeline's granularity")
	}
}

func TestNumbersKeepTheirDigits(t *testing.T) {
	c := loadContracts(t).Contract("orders").Columns[0]
	got := append([]string{c.Min, c.Max, c.Default}, c.Accepted...)
	if want := []string{"-0.1", "123456789012345678901234567890123456.78", `{"a":[1,null]}`, "9007199254740993", `"x"`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLiteralRegistryPasswordIsHidden(t *testing.T) {
	if got := loadContracts(t).Secrets.Hide("401 for hunter2-literal"); strings.Contains(got, "hunter2") {
		t.Error(got)
	}
}

func TestProblemPointsIntoAnExpression(t *testing.T) {
	d := loadContracts(t).Locate(ContractProblem{Contract: "orders", Block: "rule", Name: "r", Attribute: "expr", Offset: len(`"é" == `)})[0]
	line := []rune(strings.Split(withContracts, "\n")[d.Line-1])
	if got := string(line[d.Column-1:]); !strings.HasPrefix(got, "amuont") {
		t.Errorf("points at %q", got)
	}
}
