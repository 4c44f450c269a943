package kafka

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/twg-io/twg/test/services/daemon"
)

// startZooKeeper starts what takes the controller's place: KRaft has no
// protocol version older than 3.0.
func (c *Cluster) startZooKeeper(ctx context.Context, port int) (err error) {
	dir := filepath.Join(c.dir, "zookeeper")
	config := fmt.Sprintf("dataDir=%s\nclientPortAddress=127.0.0.1\nclientPort=%d\nadmin.enableServer=false\nforceSync=no\n", dir, port)
	if err := os.WriteFile(dir+".cfg", []byte(config), 0o644); err != nil {
		return fmt.Errorf("configure zookeeper: %w", err)
	}
	cmd := c.nodes[0].java("org.apache.zookeeper.server.ZooKeeperServerMain", dir+".cfg")
	if c.zooKeeper, err = daemon.Start(cmd, "zookeeper", dir+".log", syscall.SIGKILL); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	return c.zooKeeper.Ready(ctx, func(ctx context.Context) error {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(port))
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

// useZooKeeper turns a broker's KRaft settings into those for ZooKeeper.
func (n *Node) useZooKeeper(set map[string]string, port int, protocol string) {
	for _, name := range []string{"node.id", "process.roles", "controller.quorum.voters", "controller.listener.names"} {
		delete(set, name)
	}
	set["broker.id"] = strconv.Itoa(n.id)
	set["listeners"] = "PLAINTEXT://" + n.Addr()
	set["zookeeper.connect"] = "127.0.0.1:" + strconv.Itoa(port)
	set["zookeeper.connection.timeout.ms"] = strconv.FormatInt(startWithin.Milliseconds(), 10)
	set["inter.broker.protocol.version"] = protocol
}
