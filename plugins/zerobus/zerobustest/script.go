package zerobustest

import (
	"cmp"
	"math"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/twg-io/twg/plugins/zerobus/zerobuspb"
)

// Step is something that the server does with a stream. An error ends the stream
// with that status, and io.EOF ends it cleanly.
type Step func(*Stream) error

// Script is the life of one stream, which ends cleanly after the last step.
type Script []Step

// Script sets what the next streams to a table meet, one script each. Those after
// them meet {Accept, Serve}.
func (s *Server) Script(name string, scripts ...Script) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.scripts[name] = scripts
}

func (s *Server) nextScript(name string) (next Script, number int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts.Streams++
	if next = (Script{Accept, Serve}); len(s.scripts[name]) > 0 {
		next, s.scripts[name] = s.scripts[name][0], s.scripts[name][1:]
	}
	return next, s.counts.Streams
}

func (script Script) run(s *Stream) error {
	for _, step := range script {
		if err := step(s); err != nil {
			return err
		}
	}
	return nil
}

// Accept checks the token and the first request, and answers it.
func Accept(s *Stream) error {
	if err := s.authorize(); err != nil {
		return err
	}
	// The vendor's SDK waits for the headers before it sends its first request.
	if err := s.call.SendHeader(nil); err != nil {
		return err
	}
	return s.call.open(s)
}

// AcceptWithoutID answers the first request with an empty stream id.
func AcceptWithoutID(s *Stream) error {
	s.id = ""
	return Accept(s)
}

// Serve stores and acknowledges each message until the client half-closes.
func Serve(s *Stream) (err error) {
	life := time.AfterFunc(cmp.Or(s.server.opt.StreamLife, 15*time.Minute), func() {
		_ = Signal(5 * time.Second)(s) // the loop notices a broken stream
	})
	defer life.Stop()
	for err == nil {
		err = Script{Store(1), AckStored}.run(s)
	}
	return err
}

// Store makes n messages durable and does not acknowledge them.
func Store(n int) Step { return slices.Repeat(Script{(*Stream).store}, n).run }

// Lose reads n messages and drops them.
func Lose(n int) Step { return slices.Repeat(Script{(*Stream).lose}, n).run }

// StoreUntilHalfClose is Store for all that the client sends.
func StoreUntilHalfClose(s *Stream) (err error) {
	for err == nil {
		err = s.store()
	}
	return withoutEOF(err)
}

// AckStored acknowledges all that is stored.
func AckStored(s *Stream) error { return Ack(s.cursor.next.Load() - 1)(s) }

// Ack acknowledges an offset, truthfully or not.
func Ack(offset int64) Step {
	return func(s *Stream) error {
		return s.say(&zerobuspb.IngestRecordResponse{DurabilityAckUpToOffset: &offset}, nil)
	}
}

// AckWithoutOffset sends an empty acknowledgement.
func AckWithoutOffset(s *Stream) error { return s.say(&zerobuspb.IngestRecordResponse{}, nil) }

// Signal sends a close signal.
func Signal(grace time.Duration) Step {
	return func(s *Stream) error {
		return s.say(nil, &zerobuspb.CloseStreamSignal{Duration: durationpb.New(grace)})
	}
}

// SignalWithoutDuration sends an empty close signal.
func SignalWithoutDuration(s *Stream) error { return s.say(nil, &zerobuspb.CloseStreamSignal{}) }

// Fail ends the stream with a code. The text repeats the token, as a careless server might.
func Fail(code codes.Code) Step {
	return func(s *Stream) error { return status.Error(code, "scripted failure for "+s.header("authorization")) }
}

// Pause neither reads nor answers for a while.
func Pause(d time.Duration) Step {
	return func(s *Stream) error {
		select {
		case <-time.After(d):
		case <-s.call.Context().Done():
		}
		return s.call.Context().Err()
	}
}

// Hang pauses until the connection is gone.
func Hang(s *Stream) error { return Pause(math.MaxInt64)(s) }

// ExpireTokens makes every token issued so far invalid.
func ExpireTokens(s *Stream) error {
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	s.server.generation++
	return nil
}
