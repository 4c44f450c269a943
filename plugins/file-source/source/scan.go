package source

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// scanner remembers what the last look has seen. One goroutine uses it.
type scanner struct {
	*reader
	layout *layout
	places map[string]*place // by name below the root
	look   int
	// began and beganBefore are when this look and the last finished one did.
	began, beganBefore time.Time
	// inodes are the files of the directories that something has left, by
	// directory; of one look.
	inodes map[string]map[uint64]string
	listed listings // likewise
	count  int      // of the files that this look has found
	// shut are the directories that may not be read, with the last look that
	// found them so.
	shut map[string]int
	// toldNothing is since when the host takes it that there is nothing to read.
	toldNothing time.Time
	// odd are the names that match and are no files, like shut. oddity is what is
	// wrong with one of them.
	odd    map[string]int
	oddity error
	// dangling ends a message with a matching link that leads nowhere, if there is one.
	dangling string
	pins     pins
	// stale are files whose pins were lost before they were known to be read.
	stale []*file
	// recut are the places whose trails this look is to follow.
	recut []*place
	// added are the names at which this look has found a new stream.
	added []string
	// successions are those that this look has found.
	successions []succession
	// asking: lineages wait for the sink, and are not in the table yet.
	asking bool
	// asked is how long this look has waited so, which is no reason to look less often.
	asked time.Duration
	// series are those that have archives.
	series         map[string]*recentHeads
	schemesChecked time.Time
	advised        []string // by warnOfLookalike
	// unfinished: this look has met a passing error. settled: there was one that
	// has not.
	unfinished, settled bool
	mountChecked        bool
}

// place is a name with a file at it.
type place struct {
	name  string
	seen  seen
	since time.Time // when it was first seen so
	// file is nil as long as it is not known which file lies there; tries counts
	// how often it was tried to find out, since it has changed.
	file   *file
	tries  int
	held   held       // what keeps the file from being known
	look   int        // the last one that saw it
	pin    *os.File   // nil: the file is not kept open
	cut    sdk.Stream // of the content that was seen to be cut here
	warned bool       // that the pattern matches its rotations
	// resumed: the rotations of this name were looked for.
	// unasked: the sink has not answered about its archives.
	resumed, unasked bool
	heads            recentHeads
	// plain has the labels of the rotations that were not compressed when they were last listed.
	plain []string
	// grew: its file was appended to. rotated: so was one that has since left the name, and the pattern.
	grew, rotated bool
	schemeNamed   bool // by warnOfScheme
	surveyed      bool // by warnOfLookalikes
	// reviewed is when that was last done, and renewed when they last may have changed.
	reviewed, renewed time.Time
	rotatedBytes      int64
	// identified is its file's modification time when that was identified.
	identified time.Time
	// trail is kept from a cut until the next content is identified.
	trail *trail
}

// scan looks for files until ctx ends; once, if what is added does not count.
// Its pins outlast the readers that use them.
func (r *reader) scan(ctx context.Context, mostPins int, readers *sync.WaitGroup) {
	s := &scanner{reader: r, layout: newLayout(r.set), places: map[string]*place{}, shut: map[string]int{}, odd: map[string]int{}, series: map[string]*recentHeads{}}
	if r.set.Follow && !r.set.byName() {
		s.pins = pins{most: mostPins, inPlace: map[*place]struct{}{}}
	}
	defer s.pins.close()
	if err := s.keepLooking(ctx); err != nil {
		r.fail(ctx, err)
	}
	readers.Wait()
}

func (s *scanner) keepLooking(ctx context.Context) error {
	for {
		began := time.Now()
		s.asked = 0
		if err := s.once(ctx); err != nil {
			return err
		}
		took := time.Since(began) - s.asked
		pause := pauseAfter(took, s.set.PollInterval)
		switch {
		case s.unfinished:
			pause = min(pause, pauseAfter(took, retryPause))
		case !s.set.Follow:
			return nil
		case !s.toldNothing.IsZero():
			pause = min(pause, endsWithin) // it is to be taken back
		}
		if !s.pause(ctx, min(pause, 9*took, s.set.PollInterval), pause) {
			return nil
		}
	}
}

// pauseAfter: looking takes a tenth of the time at most, unless it is so slow
// that new files would wait for too long.
func pauseAfter(took, poll time.Duration) time.Duration {
	return max(poll, min(9*took, 20*poll))
}

// pause waits for the next look; false: ctx ended. Readers can shorten it only to
// least: while rotation goes through many logs, every look makes them ask for another.
func (r *reader) pause(ctx context.Context, least, most time.Duration) bool {
	rest(ctx, least)
	t := time.NewTimer(most - least)
	defer t.Stop()
	select {
	case <-t.C:
	case <-r.lookAgain:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// once takes one look.
func (s *scanner) once(ctx context.Context) error {
	s.pulse.beat()
	s.pulse.looking.Store(true)
	defer s.pulse.looking.Store(false)
	defer func() { s.table.traced(s.untraced()) }()
	if err := s.lookAround(ctx); err != nil || s.unfinished {
		return err
	}
	s.settled = true
	s.warnOfSchemes()
	if s.resumeRotated(ctx); s.unfinished {
		return nil
	}
	if err := s.explainNothing(); err != nil {
		return err
	}
	s.table.looked()
	return nil
}

// lookAround is the part of a look that needs no answer from the sink.
func (s *scanner) lookAround(ctx context.Context) error {
	s.look++
	if !s.unfinished {
		s.beganBefore = s.began
	}
	s.began = time.Now()
	s.dirs.expire()
	s.forgetListings()
	s.count, s.unfinished, s.oddity, s.dangling = 0, false, nil, ""
	if err := s.list(ctx); err != nil {
		return err
	}
	s.warnOfMount()
	s.warnOfRepeats()
	s.followTrails()
	s.followDeparted()
	s.bridge()
	s.forgetListings() // they were lost after what was seen
	s.seekLost()
	s.table.recheck(time.Now(), s.set.QuietAfter)
	return nil
}

func (s *scanner) forgetListings() { s.inodes, s.listed = map[string]map[uint64]string{}, listings{} }

// list walks the directory. One that has gone after the start is an empty one, so
// that the files that it held are read to their end.
func (s *scanner) list(ctx context.Context) error {
	s.table.list(true)
	defer s.table.list(false)
	cause := s.root.walk(ctx, s)
	switch err := s.bear(s, cause); {
	case errors.Is(err, errLater):
		s.pulse.listing.Store(&cause)
		s.unfinished = true
	case err == nil, s.settled && errors.Is(err, fs.ErrNotExist):
		s.pulse.listing.Store(nil)
		s.forget()
	default:
		return err
	}
	return nil
}

// found implements visitor.
func (s *scanner) found(name string, now seen) error {
	s.pulse.beat()
	if s.count++; s.count > s.set.MaxFiles {
		return sdk.Errorf(sdk.KindFatal, "list files of "+s.set.Path, "more than max_files = %d match; choose a narrower pattern, or raise it", s.set.MaxFiles)
	}
	return s.see(name, now)
}

// closed implements visitor.
func (s *scanner) closed(name string, err error) {
	if _, known := s.shut[name]; !known {
		s.log.Error("a directory may not be read; what is below it is left out until it may", "directory", s.root.join(name), "error", err)
	}
	s.shut[name] = s.look
}
