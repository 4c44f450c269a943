package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestAVariableIsShownOnlyWhereItCannotBeASecret(t *testing.T) {
	for _, c := range []struct {
		plugin, settings, value string
		shown                   bool
	}{
		{"parquet", `dir = env("A")`, "/data/lake", true},
		{"parquet", `dir = "${local.a}/lake"`, "/data", true},
		{"kafka-source", `brokers = [env("A", "b:1")]`, "host:9092", true},
		{"kafka-source", `sasl = { user = env("A"), password = "sesame" }`, "alice@example.com", true},
		{"kafka-source", `sasl = local.login`, "alice", true},
		{"kafka-source", `sasl = { user = env("A"), password = local.a }`, "sesame", false},
		{"kafka-source", `sasl = { user = env("A"), password = env("B") }`, "sesame", false},
		{"kafka-source", `sasl = { user = env("A"), password = env(format("A")) }`, "sesame", false},
		{"kafka-source", `sasl = { user = env("API_KEY") }`, "sesame", false},
		{"kafka-source", `sasl = { token_url = env("A") }`, "https://h/sesame", false},
		{"kafka-source", `brokers = [env("A")]`, "u:sesame@h", false},
		{"kafka-source", `brokers = ["u:${local.a}@h"]`, "sesame", false},
		{"postgres", `table = env("A")`, "host=h password=sesame", false},
		{"postgres", `table = env("A"); dsn = "u:${env("A")}"`, "sesame", false},
		{"parquet", `dir = file("a")`, "sesame", false},
		{"webhook", `path = env("A")`, "sesame", false},
	} {
		var locals string
		for name, expr := range map[string]string{"a": `env("A")`, "login": `{ user = env("A") }`} {
			if strings.Contains(c.settings, "local."+name) {
				locals = name + " = " + expr
			}
		}
		src := fmt.Sprintf(`locals { %s }; pipeline "p" {; source %q {; config {; %s; }; }; }`, locals, c.plugin, c.settings)
		file, _ := Load("p.hcl", []byte(strings.ReplaceAll(src, "; ", "\n")), Env{
			LookupEnv: func(string) (string, bool) { return c.value, true },
			ReadFile:  func(string) ([]byte, error) { return []byte(c.value), nil },
		})
		name, _, _ := strings.Cut(c.settings, " ")
		file.Pipelines[0].Source.Settings.Texts(name) // evaluates it; no plugin says what is sensitive
		if got := file.Secrets.Hide(c.value); (got == c.value) != c.shown {
			t.Errorf("%s: %s prints as %s", c.plugin, c.settings, got)
		}
	}
}

func TestAVariableForTheHostsOwnAttributesIsShown(t *testing.T) {
	for _, c := range []struct {
		src, value string
		shown      bool
	}{
		{`pipeline "p" {; role = env("A"); }`, "recovery", true},
		{`pipeline "p" {; sink "webhook" "s" {; role = env("A"); }; }`, "secondary", true},
		{`pipeline "p" {; topic "t" {; granularity = env("A"); }; }`, "record", true},
		{`pipeline "p" {; recovery {; quarantine = env("A"); }; }`, "skip", true},
		{`pipeline "p" {; flow {; hang_exit = env("A"); }; }`, "300s", true},
		{`memory_limit = env("A")`, "1GiB", true},
		{`admin {; max_commit_age = env("A"); }`, "300s", true},
		{`admin {; token = env("A"); }`, "sesame-sesame-sesame", false},
		{`pipeline "p" {; role = env("A"); sink "webhook" "s" {; config {; role = env("A"); }; }; }`, "recovery", false},
	} {
		file, _ := Load("p.hcl", []byte(strings.ReplaceAll(c.src, "; ", "\n")), Env{LookupEnv: func(string) (string, bool) { return c.value, true }})
		if got := file.Secrets.Hide(c.value); (got == c.value) != c.shown {
			t.Errorf("%s prints as %s", c.src, got)
		}
	}
}
