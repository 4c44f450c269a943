package pgdial

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
)

var errReadOnly = errors.New("the server has become read-only, so another may have taken its place")

// StillWritable is for what has just been read on a kept connection: after a switchover the
// old primary goes on answering. From version 14 on it says so unasked, which saves a round trip.
func StillWritable(ctx context.Context, conn *pgx.Conn) error {
	readOnly := conn.PgConn().ParameterStatus("default_transaction_read_only")
	if readOnly == "off" {
		return nil
	}
	if err := conn.QueryRow(ctx, "show transaction_read_only", pgx.QueryExecModeExec).Scan(&readOnly); err != nil || readOnly == "off" {
		return err
	}
	return errReadOnly
}
