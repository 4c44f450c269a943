package daemon

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// Ports are chosen below those that the system hands to connections and to listeners on port 0.
const firstPort, portCount = 12000, 18000

// claims holds each chosen port's UDP namesake, which keeps other test processes from choosing it.
var claims sync.Map

// FreePort returns a loopback port that stays free while its server starts or restarts.
func FreePort() (port int, err error) {
	for range 100 {
		port = firstPort + rand.IntN(portCount)
		if err = claim(fmt.Sprint("127.0.0.1:", port)); err == nil {
			return port, nil
		}
	}
	return 0, fmt.Errorf("find a free port: %w", err)
}

func claim(address string) error {
	namesake, err := net.ListenPacket("udp", address)
	if err != nil {
		return err
	}
	claims.Store(address, namesake)
	l, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	return l.Close()
}
