package sdk

// Role is what a sink's session is for.
type Role uint8

const (
	// RoleUnstated is what an older host says. See Session.Gates.
	RoleUnstated Role = iota
	// RoleGating means that the source's position follows this session's receipts.
	RoleGating
	// RoleSecondary means that another sink gates. Spans have no epoch, and a row
	// that Batch.Rows leaves out need not be held.
	RoleSecondary
)

// Gates reports whether the source's position waits for a span of this session.
// If the host states no role, the span's epoch decides, and only a sink with an
// offset store is given epochs.
func (s Session) Gates(span Span) bool {
	if s.Role == RoleUnstated {
		return !span.Epoch.IsZero()
	}
	return s.Role == RoleGating
}
