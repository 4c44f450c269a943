package main

import (
	"encoding/json"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// rejoin is how long a source that was killed waits for its streams, and why.
type rejoin struct{ wait, why string }

// rejoinOf knows a member of a group by its shares. The details come from
// settings with Kafka's names, if the plugin has them.
func rejoinOf(source *checkedPlugin) rejoin {
	if source == nil || len(source.caps.Shares) == 0 {
		return rejoin{wait: "restart"}
	}
	timeout := sessionTimeout(source)
	why := "The group keeps a dead member's partitions until its session times out."
	id, known := source.setting("instance_id")
	switch {
	case id != "" && !brokersAssign(source):
		return rejoin{"restart *", "With instance_id a restart gets its partitions back at once. Other hosts get them after " + timeout + "."}
	case known && !brokersAssign(source):
		why = "A dead member's session must time out. Set instance_id to avoid this wait."
	}
	return rejoin{"restart + " + timeout + " *", why}
}

// brokersAssign: under KIP-848 the timeout is the brokers', and they refuse an
// instance id whose last holder has not left.
func brokersAssign(source *checkedPlugin) bool {
	protocol, _ := source.setting("group_protocol")
	return protocol == "consumer"
}

func sessionTimeout(source *checkedPlugin) string {
	if timeout, _ := source.setting("session_timeout"); timeout != "" && !brokersAssign(source) {
		return timeout
	}
	return "a session"
}

// setting returns a text setting that is no secret, or its default.
func (p *checkedPlugin) setting(name string) (value string, known bool) {
	i := slices.IndexFunc(p.description.Schema, func(a sdk.Attribute) bool { return a.Name == name && !a.Sensitive })
	if i < 0 {
		return "", false
	}
	given := map[string]json.RawMessage{name: json.RawMessage(p.description.Schema[i].Default)}
	if json.Unmarshal(p.settings.JSON(), &given) != nil || json.Unmarshal(given[name], &value) != nil {
		return "", true
	}
	return value, true
}
