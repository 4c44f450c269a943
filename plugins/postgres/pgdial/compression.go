package pgdial

import (
	"context"
	"errors"
	"log/slog"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

const preferLZ4SQL = `select set_config(name, 'lz4', false) from pg_catalog.pg_settings
	where name = 'default_toast_compression' and source = 'default' and 'lz4' = any (enumvals)`

// preferLZ4 has large values compressed with lz4, if the server has it and nobody has
// chosen a method. With pglz, the server's default, compressing is most of its work.
func preferLZ4(ctx context.Context, conn *pgx.Conn) error {
	_, err := conn.Exec(ctx, preferLZ4SQL)
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && !conn.IsClosed() {
		slog.Debug("leaving the server's compression as it is", "reason", refusal)
		return nil
	}
	return err
}
