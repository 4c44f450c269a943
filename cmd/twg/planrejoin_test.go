package main

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestPlanNamesTheWaitForADeadMember(t *testing.T) {
	kafka := []sdk.Attribute{{Name: "session_timeout", Default: `"45s"`}, {Name: "group_protocol", Default: `"classic"`}, {Name: "instance_id"}}
	group := []string{"topic t in group g"}
	for _, c := range []struct {
		shares         []string
		schema         []sdk.Attribute
		settings, wait string
		advises        bool
	}{
		{group, kafka, `{}`, "restart + 45s *", true},
		{group, kafka, `{"session_timeout": "10s"}`, "restart + 10s *", true},
		{group, kafka, `{"instance_id": "a"}`, "restart *", false},
		{group, kafka, `{"group_protocol": "consumer", "instance_id": "a"}`, "restart + a session *", false},
		{group, nil, `{}`, "restart + a session *", false},
		{nil, kafka, `{}`, "restart", false},
	} {
		got := rejoinOf(&checkedPlugin{
			description: sdk.Description{Schema: c.schema}, settings: sdk.NewSettings([]byte(c.settings)), caps: sdk.Capabilities{Shares: c.shares},
		})
		if got.wait != c.wait || strings.Contains(got.why, "Set instance_id") != c.advises {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
