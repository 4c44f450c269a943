package ingest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

func endsStream(err error) bool { return errors.As(err, new(*sdk.Error)) }

func (s *Stream) noAck() error {
	return fmt.Errorf("nothing was acknowledged for %s (ack_timeout)", s.opt.AckTimeout)
}

// spendRetry returns nil while the budget lasts.
func (s *Stream) spendRetry(err error) error {
	if endsStream(err) {
		return err
	}
	if errors.Is(err, errDenied) && errors.Is(s.lastFailure, errDenied) {
		return sdk.Errorf(sdk.KindFatal, "", "%w", err)
	}
	s.lastFailure = err
	if s.failures++; s.failures > s.opt.Retries {
		return fmt.Errorf("no progress after %d retries: %w", s.opt.Retries, err)
	}
	s.waitFor(err.Error())
	return nil
}

func (s *Stream) waitFor(reason string) {
	s.ackDue = time.Time{}
	sdk.Waiting(sdk.Wait{Key: s.waitKey, Reason: s.opt.Name + ": " + reason})
}

func (s *Stream) progress() {
	s.failures, s.lastFailure, s.ackDue = 0, nil, time.Time{}
	if next := s.queue.at(0); next == nil || !next.suspect {
		sdk.DoneWaiting(s.waitKey)
	}
}

// narrow closes in on a refused record among the oldest n messages. Suspects travel
// one at a time, so the next refusal names its message and repeats no other. A record
// is given up only when it fails a second time, alone.
func (s *Stream) narrow(ctx context.Context, n int, why error) error {
	s.waitFor(why.Error() + "; searching for it")
	switch first := s.queue.at(0); {
	case n == 1 && len(first.tags) > 1:
		s.queue.pop(first.split()...)
	case n == 1 && first.suspect:
		s.queue.pop()
		s.progress()
		return first.owner.Refused(ctx, first.tags[0], why)
	default:
		for i := range n {
			s.queue.at(i).suspect = true
		}
	}
	return nil
}
