package plugins

import (
	"os"
	"slices"
	"strings"
)

// sharedEnv lists the environment variables that every plugin inherits: paths,
// certificates, proxies, locale and cores. A trailing * matches any suffix.
var sharedEnv = []string{
	"PATH", "HOME", "TMPDIR", "TZ", "LANG", "LC_*", "SSL_CERT_*", "GOMAXPROCS",
	"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy", "no_proxy",
}

// pluginEnv are the variables that every client of a service is expected to
// read. They hold credentials, so only the plugin for that service gets them.
// PGHOST, PGDATABASE and the like stay out: where records go is for the pipeline
// file to say, not for the shell that twg was started from.
var pluginEnv = map[string][]string{
	"postgres":     {"PGPASSWORD", "PGPASSFILE", "PGSERVICEFILE", "PGSSL*", "PGREQUIREAUTH", "PGCHANNELBINDING"},
	"kafka-source": {"AWS_*"},
}

// environment is what the process of the named plugin starts with.
func environment(plugin string) []string {
	return slices.DeleteFunc(os.Environ(), func(kv string) bool {
		name, _, _ := strings.Cut(kv, "=")
		return !passes(plugin, name)
	})
}

func passes(plugin, name string) bool {
	return slices.ContainsFunc(slices.Concat(sharedEnv, pluginEnv[plugin]), func(pattern string) bool {
		prefix, open := strings.CutSuffix(pattern, "*")
		return name == pattern || open && strings.HasPrefix(name, prefix)
	})
}
