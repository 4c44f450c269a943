package postgres

import (
	"context"
	"errors"

	"github.com/twg-io/twg/test/services/daemon"
)

// StaleStandby starts a standby that has what s holds now, and receives nothing more.
// It restarts s. The caller calls Close.
func (s *Server) StaleStandby(ctx context.Context) (*Server, error) {
	standby := &Server{own: true, bin: s.bin, as: s.as}
	err := standby.copyFrom(ctx, s)
	if err == nil {
		err = standby.Start(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, standby.remove())
	}
	return standby, nil
}

func (s *Server) copyFrom(ctx context.Context, primary *Server) (err error) {
	if err := s.makeDir(); err != nil {
		return err
	}
	if s.port, err = daemon.FreePort(); err != nil {
		return err
	}
	if err := errors.Join(primary.Stop(ctx), copyTree(ctx, primary.data(), s.data()), primary.Start(ctx)); err != nil {
		return err
	}
	return errors.Join(s.writeSettings(nil), s.WriteFile("standby.signal", nil))
}
