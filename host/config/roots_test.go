package config

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

const flawless = `
locals {
  lane = "secondary"
  dir = "a"
}
admin {
  listen = "0.0.0.0:1"
  token = env("SECRET")
}
pipeline "p" {
  accept_loss = ["pipe"]
  source "pipe" {}
  sink "cache" "c" {
    role = local.lane
    durable = false
  }
  sink "database" "raw" {
    role = "primary-raw"
    durable = true
    config {
      token = file("secret.txt")
    }
  }
  sink "lake" "l" {
    role = "secondary"
    buffer = "1MiB"
    config {
      dir = local.dir
    }
  }
  recovery {}
  flow {
    stuck_unhealthy = "1h"
    stuck_exit = "2h"
  }
}
`

func wantOneError(t *testing.T, text, advice string) {
	t.Helper()
	if _, ds := check("in.hcl", text, goldenEnv()); len(ds) != 1 || !ds.HasErrors() || !strings.Contains(ds[0].Detail, advice) {
		var got strings.Builder
		_ = WriteText(&got, ds)
		t.Errorf("want one error with %q, got:\n%s", advice, &got)
	}
}

func TestEveryMisspellingIsOneError(t *testing.T) {
	if _, ds := check("in.hcl", flawless, goldenEnv()); len(ds) > 0 {
		t.Fatal(ds)
	}
	start := strings.Index(flawless, "admin")
	for _, at := range regexp.MustCompile(`(?m)^ *\w+|secondary|primary-raw|env|file`).FindAllStringIndex(flawless[start:], -1) {
		before, word, after := flawless[:start+at[0]], flawless[start+at[0]:start+at[1]], flawless[start+at[1]:]
		for _, wrong := range []string{word + "s", word[:len(word)-1] + "x", strings.ToUpper(word)} {
			wantOneError(t, before+wrong+after, fmt.Sprintf("Did you mean %q?", strings.TrimSpace(word)))
		}
	}
}

func TestOneMistakeIsOneError(t *testing.T) {
	const lake = "config {\n      dir = local.dir\n    }"
	for _, c := range []struct{ right, wrong, advice string }{
		{"durable = true\n    config {", "config {\ndurable = true", "move it up"},
		{"role = \"secondary\"\n    buffer = \"1MiB\"\n    config {", "buffer = \"1MiB\"\nconfig {\nrole = \"secondary\"", "move it up"},
		{"accept_loss = [\"pipe\"]\n  source \"pipe\" {}", `source "pipe" { accept_loss = ["pipe"] }`, "belongs in a pipeline block"},
		{"recovery {}", `lease_ttl = "1m"`, "belongs in a recovery block"},
		{"recovery {}", "admin {}", "belongs at the top"},
		{"recovery {}", "recovery = {}", "without an equals sign"},
		{lake, `dir = "a"`, "inside config"},
		{lake, `config = { dir = "a" }`, "without an equals sign"},
		{`token = env("SECRET")`, "", "Other machines can reach"},
		{"locals", "local", `"locals"`},
		{`"secondary"`, `env("UNSET")`, "UNSET"},
		{`"primary-raw"`, `primary-raw`, "quotes"},
		{`"primary-raw"`, `“primary-raw”`, "typographic"},
		{`role = "primary-raw"`, "", `role = "primary-raw"`},
		{"role = local.lane", "", `"raw" gates already`},
		{"durable = true", `durable = "yes"`, "true or false"},
		{"durable = true", "durable\u00a0= true", "no-break"},
		{`["pipe"]`, `["pip"]`, `source is "pipe"`},
		{`source "pipe"`, "source", `source "plugin"`},
		{`"a"`, "\"caf\xe9 x\"", "UTF-8"},
		{flawless, "\xff\xfep\x00", "UTF-16"},
		{flawless, strings.ReplaceAll(flawless, "\n", "\r"), "carriage return"},
	} {
		wantOneError(t, strings.Replace(flawless, c.right, c.wrong, 1), c.advice)
	}
}

func TestAMistakeHidesNothingInAnotherPipeline(t *testing.T) {
	text := strings.Replace(flawless, `sink "lake"`, `snk "lake"`, 1) + "pipeline \"q\" {\nsource \"named\" {}\n}"
	if _, ds := check("in.hcl", text, goldenEnv()); len(ds) != 2 || ds[1].Summary != "No sink" {
		t.Error(ds)
	}
}
