package wire

import (
	"time"

	"github.com/twg-io/twg/internal/twgpb"
	"github.com/twg-io/twg/sdk"
)

var roles = map[sdk.Role]twgpb.Role{
	sdk.RoleGating:    twgpb.Role_ROLE_GATING,
	sdk.RoleSecondary: twgpb.Role_ROLE_SECONDARY,
}

// toRole states no role to a plugin that does not know the feature.
func (c *Client) toRole(r sdk.Role) twgpb.Role {
	if !c.roles.Load() {
		return twgpb.Role_ROLE_UNSPECIFIED
	}
	return roles[r]
}

func fromRole(r twgpb.Role) sdk.Role {
	role, _ := keyOf(roles, r)
	return role
}

// offer is a plugin's capabilities as far as a host with or without the feature
// roles can use them.
func offer(p sdk.Plugin, caps sdk.Capabilities, withRoles bool) *twgpb.Capabilities {
	out := toCapabilities(caps)
	if !withRoles {
		out.OwnCoverage = caps.OwnCoverage && caps.OffsetStore // it can only ask the store
		return out
	}
	_, recovers := p.(sdk.RecoveryStore)
	out.Windows = recovers && caps.KeepsWindows()
	out.AnswerTime = toAnswerTime(caps.AnswerTime)
	return out
}

// fromOffer is the counterpart of offer.
func fromOffer(c *twgpb.Capabilities, withRoles bool) (sdk.Capabilities, error) {
	caps, err := fromCapabilities(c)
	if !withRoles {
		caps.OwnCoverage = caps.OwnCoverage && caps.OffsetStore
		return caps, err
	}
	caps.NoWindows = caps.KeepsWindows() && !c.GetWindows()
	caps.AnswerTime = fromAnswerTime(c.GetAnswerTime())
	return caps, err
}

func toAnswerTime(t sdk.AnswerTime) *twgpb.AnswerTime {
	switch {
	case t.Max <= 0:
		return nil
	case t.Max == sdk.Unbounded:
		return &twgpb.AnswerTime{Setting: text(t.Setting)}
	}
	return &twgpb.AnswerTime{MaxMs: max(1, t.Max.Milliseconds()), Setting: text(t.Setting)}
}

func fromAnswerTime(t *twgpb.AnswerTime) sdk.AnswerTime {
	switch {
	case t == nil:
		return sdk.AnswerTime{}
	case t.MaxMs <= 0 || t.MaxMs >= sdk.Unbounded.Milliseconds():
		return sdk.AnswerTime{Max: sdk.Unbounded, Setting: t.Setting}
	}
	return sdk.AnswerTime{Max: time.Duration(t.MaxMs) * time.Millisecond, Setting: t.Setting}
}
