package plugins

import "github.com/twg-io/twg/internal/wire"

// ReadAhead returns how many bytes a plugin can send ahead of n Replay readers. Only
// the transport limits this.
func ReadAhead(n int) int64 { return wire.ReadAhead(n) }
