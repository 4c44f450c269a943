package wire

import (
	"cmp"
	"context"
	"encoding/binary"
	"net"
)

// openBypass connects a bypass that lasts as long as stream, and returns the number by
// which the plugin knows it. ctx bounds the connecting only. Without the feature there is none.
func (c *Client) openBypass(ctx, stream context.Context) (*bypass, uint64, error) {
	if !c.bypass.Load() {
		return nil, 0, nil
	}
	patient, cancel := context.WithTimeout(ctx, missedPings*cmp.Or(c.opt.PingInterval, PingInterval))
	defer cancel()
	conn, number, err := c.dialBypass(patient)
	if err != nil {
		return nil, 0, cmp.Or(context.Cause(ctx), connectionGone("connect to plugin "+c.desc.Name, err))
	}
	context.AfterFunc(stream, func() { conn.Close() })
	return &bypass{conn}, number, nil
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
