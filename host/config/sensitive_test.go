package config

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

type brokerSettings struct {
	Names []string `twg:"names"`
	DSN   string   `twg:"dsn,sensitive"`
	SASL  *struct {
		User     string `twg:"user"`
		Password string `twg:"password,sensitive"`
	} `twg:"sasl"`
	Key *struct {
		ID string `twg:"id"`
	} `twg:"key,sensitive"`
}

// checkBroker checks settings in a world where each variable holds its name.
func checkBroker(settings string) (*Secrets, Diagnostics) {
	src := "pipeline \"p\" {\nsource \"queue\" {\nconfig {\n" + settings + "\n}\n}\n}"
	c, _ := Load("p.hcl", []byte(src), Env{LookupEnv: func(name string) (string, bool) { return name, name != "UNSET" }})
	_, diags := CheckSettings(c.Pipelines[0].Source.Settings, sdk.SchemaOf(brokerSettings{}))
	return c.Secrets, diags
}

func TestWhatIsHiddenAndWhatIsNot(t *testing.T) {
	for _, c := range []struct{ settings, text, want string }{
		{`sasl = { user = "alice", password = "sesame" }`, "alice sesame", "alice *"},
		{`sasl = { user = env("alice"), password = "sesame" }`, "alice sesame", "* *"},
		{`sasl = { password = env("UNSET", "sesame") }`, "sesame", "*"},
		{`sasl = { pasword = "sesame" }`, "sesame", "*"},
		{`key = { id = "sesame" }`, "sesame", "*"},
		{`sasl = { user = env("alice") }; names = ["alice"]`, "alice/0", "alice/0"},
		{`sasl = { user = env("alice") }; names = ["for-alice"]`, "alice reads for-alice", "* reads for-alice"},
		{`sasl = { password = env("alice") }; names = ["alice"]`, "alice", "*"},
		{`dsn = "password=${env("alice")}"; names = ["alice"]`, "alice", "*"},
		{`dsn = "postgres://u:postgres@h"`, "postgres: u:postgres@h", "postgres: *@h"},
		{`dsn = "abcdef"; sasl = { password = "defghij" }`, "<abcdefghij>", "<*>"},
		{`names = ["https://u:se@s/ame@h/token"]`, "get https://u:se@s/ame@h/token", "get https://*@h/token"},
		{`names = [nonsensitive(env("u:sesame@h:9092"))]`, "u:sesame@h:9092 sesame", "*@h:9092 *"},
		{`names = ["https://h/?client_secret=sesame"]`, "https://h/?client_secret=sesame", "https://h/?*"},
		{`names = ["unix:/run/a@b.sock", "https://u@h:1/"]`, "unix:/run/a@b.sock https://u@h:1/", "unix:/run/a@b.sock https://u@h:1/"},
	} {
		secrets, _ := checkBroker(strings.ReplaceAll(c.settings, "; ", "\n"))
		if got := strings.ReplaceAll(secrets.Hide(c.text), "(hidden)", "*"); got != c.want {
			t.Errorf("%s: %q, want %q", c.settings, got, c.want)
		}
	}
}

func TestASourceLineWithAPasswordInAnAddressIsMasked(t *testing.T) {
	for _, address := range []string{"SASL_SSL://u:sesame@h:9092", "u:a/sesame@h:9092", "jdbc:x://h?password=sesame"} {
		_, diags := checkBroker(fmt.Sprintf("names = %q", address))
		if len(diags) != 1 || !strings.Contains(diags[0].Snippet, "names") || strings.Contains(fmt.Sprintf("%#v", diags), "sesame") {
			t.Errorf("%#v", diags)
		}
	}
}
