package plugins

import (
	"slices"
	"strings"
	"testing"
)

func TestCredentialsReachOnlyThePluginTheyAreFor(t *testing.T) {
	all := strings.Fields("PGHOST PGPORT PGDATABASE PGUSER PGSERVICE PGOPTIONS PGPASSWORD PGPASSFILE PGSERVICEFILE PGREQUIREAUTH PGCHANNELBINDING AWS_REGION AWS_SECRET_ACCESS_KEY NO_PROXY no_proxy GOMAXPROCS HOMEWORK")
	for _, name := range all {
		t.Setenv(name, "x")
	}
	for plugin, want := range map[string]string{
		"postgres":     "PGPASSWORD PGPASSFILE PGSERVICEFILE PGREQUIREAUTH PGCHANNELBINDING NO_PROXY no_proxy GOMAXPROCS",
		"kafka-source": "AWS_REGION AWS_SECRET_ACCESS_KEY NO_PROXY no_proxy GOMAXPROCS",
		"parquet":      "NO_PROXY no_proxy GOMAXPROCS",
	} {
		env := environment(plugin)
		got := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !slices.Contains(env, name+"=x") })
		if strings.Join(got, " ") != want {
			t.Errorf("%s gets %v, want %s", plugin, got, want)
		}
	}
}
