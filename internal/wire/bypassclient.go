package wire

import (
	"cmp"
	"context"
	"encoding/binary"
	"net"
)

// openBypass connects a bypass that lasts as long as stream, and returns the number by
// which the plugin knows it. ctx bounds the connecting only.
//
// If that fails, the stream does without: a cleaner of temporary files may have removed
// the socket of a plugin that works. One that does not is noticed by the stream itself.
func (c *Client) openBypass(ctx, stream context.Context) (*bypass, uint64) {
	if !c.bypass.Load() {
		return nil, 0
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.opt.PingInterval, PingInterval))
	defer cancel()
	conn, number, err := c.dialBypass(ctx)
	if err != nil {
		return nil, 0
	}
	return newBypass(stream, conn), number
}

func (c *Client) dialBypass(ctx context.Context) (conn net.Conn, number uint64, err error) {
	if conn, err = c.opt.DialBypass(ctx); err != nil {
		return nil, 0, err
	}
	inTime := context.AfterFunc(ctx, func() { conn.Close() })
	err = binary.Read(conn, binary.LittleEndian, &number)
	if !inTime() {
		err = ctx.Err()
	}
	if err != nil {
		conn.Close()
	}
	return conn, number, err
}
