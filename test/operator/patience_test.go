//go:build services

package operator

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/test/rig"
)

// The host replaces the process of a plugin whose session fails. That must not
// renew the plugin's patience.

func topicWith(settings string) func(*world) source {
	return func(w *world) source {
		s := topic(w)
		s.block = strings.Replace(s.block, "config {", "config {\n"+settings, 1)
		return s
	}
}

func (w *world) halts(h *rig.Host, why string) {
	w.t.Helper()
	if code := h.End(); code != 1 || !strings.Contains(h.Said(), why) {
		w.t.Errorf("exit code %d, want 1 and %q:\n%s", code, why, h.Said())
	}
}

func TestALastingRefusalOfKafkaHalts(t *testing.T) {
	t.Parallel()
	for key, code := range map[kmsg.Key]*kerr.Error{
		kmsg.Fetch: kerr.TopicAuthorizationFailed, kmsg.ListOffsets: kerr.TopicAuthorizationFailed,
		kmsg.JoinGroup: kerr.GroupAuthorizationFailed, kmsg.OffsetCommit: kerr.GroupAuthorizationFailed,
	} {
		t.Run(key.Name(), func(t *testing.T) {
			w := newWorld(t, from(topicWith(`retry_timeout = "2s"`), table))
			w.source.add("a")
			w.source.broker.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: code, Count: -1})
			w.halts(w.start("run", "p.hcl"), "gave up after retry_timeout")
		})
	}
}

func TestALastingRefusalOfPostgresHalts(t *testing.T) {
	t.Parallel()
	const hangUp = "; commit; select pg_terminate_backend(pid) from pg_stat_activity where usename = 'ROLE'"
	for role, refuse := range map[string]string{
		"writing":    "alter role ROLE nosuperuser",
		"preparing":  "alter role ROLE nosuperuser" + hangUp,
		"logging_in": "alter role ROLE nologin" + hangUp,
	} {
		t.Run(role, func(t *testing.T) {
			var name string
			w := newWorld(t, from(topic, func(w *world) sink {
				s := table(w)
				w.must(s.conn.QueryRow(t.Context(), "select current_schema").Scan(&name))
				s.config = strings.Replace(s.config, "//twg@", "//"+name+"@", 1) + "\nrefusal_patience = \"2s\"\nconnect_patience = \"100ms\""
				return s
			}))
			w.sql("create role " + name + " superuser login")
			h := running(w)
			w.sql(strings.ReplaceAll(refuse, "ROLE", name))
			w.source.add("c")
			w.halts(h, "(refusal_patience)")
		})
	}
}
