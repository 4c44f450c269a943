package pipeline

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// A start succeeds or fails as a whole. Splitting it keeps one stream from holding up the others.

// sourceError is the source's answer to a step of a start.
type sourceError struct{ error }

func (e sourceError) Unwrap() error { return e.error }

func fromSource(err error) bool { return errors.As(err, &sourceError{}) }

// disowned reports whether the source says that it no longer has one of the streams.
func disowned(err error) bool { return fromSource(err) && sdk.KindOf(err) == sdk.KindFenced }

// retriesTogether is how often a start is repeated before the source's errors split it by topic.
const retriesTogether = 2

func (s *starter) spansTopics() bool {
	return slices.ContainsFunc(s.keys, func(k sdk.Stream) bool { return k.Topic != s.keys[0].Topic })
}

// partlyUnresolved returns the streams for which err lacks a position, unless that is all of them.
func (s *starter) partlyUnresolved(err error) map[sdk.Stream]bool {
	if e, ok := errors.AsType[unresolvedError](err); ok && len(e.streams) < len(s.streams) {
		return e.streams
	}
	return nil
}

// splitBy, on the loop, starts the streams of each key together.
func splitBy[K comparable](s *starter, key func(*stream) K) {
	groups := map[K][]*stream{}
	for _, st := range s.streams {
		if s.owns(st) {
			groups[key(st)] = append(groups[key(st)], st)
		}
	}
	for _, streams := range groups {
		s.handOver(streams)
	}
}

// splitByStream, on the loop, finds out which streams the source no longer has: each
// is tried alone, and one that fails alone is given up until it is assigned again.
func (s *starter) splitByStream(err error) {
	for _, st := range s.streams {
		switch {
		case !s.owns(st):
		case len(s.streams) == 1:
			s.owner.giveUp(st, err)
		default:
			s.handOver([]*stream{st})
		}
	}
}

// handOver leaves streams to a new starter. Without what s knows, that one would
// acquire them again without a proof, and fence their owner.
func (s *starter) handOver(streams []*stream) {
	next := &starter{env: s.env, owner: s.owner, src: s.src, streams: streams, proving: s.proving, epochs: s.epochs, holes: s.holes}
	next.launch()
}
