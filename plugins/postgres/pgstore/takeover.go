package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/sdk"
)

// TakenOver returns an error of kind fenced if another owner has acquired one of
// the claimed streams since.
func (st *Store) TakenOver(ctx context.Context, conn *pgx.Conn, owner string, claims []Claim) error {
	var streams []sdk.Stream
	for _, c := range claims {
		streams = append(streams, c.Stream)
	}
	found, err := st.find(ctx, conn, distinct(streams), noLock)
	for _, c := range claims {
		switch s := found[c.Stream]; {
		case s.epoch.Number > c.Epoch.Number && s.owner != owner:
			return sdk.Errorf(sdk.KindFenced, "", "%s has taken over %s", s.owner, c.Stream)
		case s.epoch.Number > c.Epoch.Number+1: // an idle connection notices only when the stream is back
			return sdk.Errorf(sdk.KindFenced, "", "%s was taken over and has come back", c.Stream)
		}
	}
	return err
}
