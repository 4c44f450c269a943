// Package dial opens connections to brokers that also work where the network
// or its name servers are slow.
package dial

import (
	"context"
	"net"
	"time"

	"github.com/twg-io/twg/sdk/socket"
)

// Timeout bounds one dial, with the look-up of the name. It is franz-go's own.
const Timeout = 10 * time.Second

// TCP opens a connection whose read deadline limits only how long the peer may be silent.
func TCP(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: Timeout}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &patientConn{Conn: socket.Direct(conn)}, nil
}
