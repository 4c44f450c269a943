package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const needsSecrets = `
locals { password = env("TWG_UNSET_PASSWORD") }
admin { token = file("no-token") }
pipeline "p" {
  source "kafka-source" {
    config {
      brokers = [nonsensitive(env("TWG_UNSET_BROKER"))]
      topics  = ["t"]
      group   = "g"
      tls     = { ca = file("no-ca") }
      sasl    = { mechanism = "plain", user = "u", password = local.password }
    }
  }
  sink "postgres" "raw" {
    role    = "primary-raw"
    durable = true
    config {
      dsn   = "postgres://u:${local.password}@127.0.0.1/d"
      table = "t"
    }
  }
  sink "parquet" "lake" {
    role = env("TWG_UNSET_ROLE")
    config {
      dir           = "lake"
      max_file_rows = env("TWG_UNSET_ROWS")
    }
  }
}`

// withoutSecrets: the real plugins find every mistake but the missing secrets, once.
func withoutSecrets(t *testing.T, plugins string) {
	file := filepath.Join(t.TempDir(), "p.hcl")
	for _, c := range []struct {
		flag, right, wrong, says string
		errors                   int
	}{
		{"--no-secrets", "", "", `env("TWG_UNSET_PASSWORD"), file("no-token")`, 0},
		{"--no-secrets=false", "", "", "--no-secrets", 6},
		{"--no-secrets", `"plain"`, `"plian"`, `Did you mean "plain"?`, 1},
		{"--no-secrets", "table", "tabel", `Did you mean "table"?`, 1},
		{"--no-secrets", `"parquet"`, `"parqet"`, `Did you mean "parquet"?`, 1},
		{"--no-secrets", "durable = true", "", "needs durable", 1},
	} {
		if err := os.WriteFile(file, []byte(strings.Replace(needsSecrets, c.right, c.wrong, 1)), 0o644); err != nil {
			t.Fatal(err)
		}
		code, _, stderr := twg("--plugin-dir", plugins, "validate", c.flag, file)
		if (code == exitOK) != (c.errors == 0) || strings.Count(stderr, "Error: ") != c.errors || !strings.Contains(stderr, c.says) {
			t.Errorf("%+v: exit code %d\n%s", c, code, stderr)
		}
	}
}
