package source

import (
	"os"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// state is where a file's stream stands between this source and the host.
type state uint8

const (
	// waiting: there is something to read, and the host is to be told.
	waiting state = iota
	// announced: the host has been told; its Start is waited for.
	announced
	// started: a run is open.
	started
	// resting: the host was asked to forget it, because all of it is durable;
	// it is told again when there is more.
	resting
)

// file is one file of one identity, and its stream. The table guards it.
type file struct {
	stream sdk.Stream
	as     string // the name that says what it is compressed with
	path   string // where it lies now
	seen   seen
	since  time.Time // when it was first seen as it is now
	// known is how it looked when it was last known to be this file. What was seen
	// since may be of another one with its inode.
	known seen
	// sighted is its last change in place. It is never older than the shrinking that set cut.
	sighted sighting
	// pin is how it is read once it has left its name. The scanner closes it.
	pin *os.File
	// final: it has left its name, and nobody writes to it any more.
	final bool
	// rotatedOf is set if it was found under a rotated name: it is read only if it
	// was begun or missed.
	rotatedOf *lineage
	// copy is the incarnation of the file at path, if that is a copy of this one.
	copy string
	// archived is set if that copy is compressed.
	archived *content.Size
	// stored: at a start, the sink held a part of it. begun: it did, or had it begin
	// anew, as twg reset does.
	stored, begun bool
	// resumed is the witness with which its first run began.
	resumed content.Witness
	// foundAfter is how many looks were over when it was found.
	foundAfter int
	// overlapsAt is where the lines begin that it got beside its log's new file; 0: it has none.
	overlapsAt int64
	// overtook: it had a turn before its elders were done. failed: its turn ends the source.
	overtook, failed bool
	// shrankAfter is when it was last known to be itself, if it was seen to shrink since.
	shrankAfter time.Time
	// trail is kept from when it began anew until its next turn.
	trail *trail
	// lastCopy is set once a turn has found another content in its place: the copy that was read, if any.
	lastCopy *rotation
	hole     hole
	// placeholder: it stands for a file with nothing to read, and its stream ends at once.
	placeholder bool

	// name is what the sink calls the stream: another one after each cut.
	name sdk.Stream
	// witness stands for what was delivered.
	witness content.Witness
	// cut: it was seen shorter than what was delivered. gapped: the host was told
	// of a cut, and its next Start is waited for.
	cut, gapped bool

	state state
	run   uint64 // of state started
	// measuredRun is the last run whose end was told, if positions are the file's bytes.
	measuredRun uint64
	// next is how far the run was delivered; durable how far the host says
	// that everything is.
	next, durable int64
	// queued: it waits for a reader. dirty: it has changed while it could not
	// be queued.
	queued, dirty bool
	turn          *turn
	// postponed: it gets another turn after a passing error.
	postponed bool
	// fresh: it was announced and not started since.
	fresh bool
	// caught: the host was given, or is just being given, all that the file
	// held when its run began.
	caught bool
	// suspect: it has an end that may not be its last, and is tried again when
	// nobody writes to it any more.
	suspect bool
	// strayed: it was not found at its path.
	strayed bool
	// last: it lies elsewhere, where it is read to its end once. gone: there is
	// nothing to read any more. ended: the host was told so, and is to give it
	// up.
	last, gone, ended bool
	// leaving: the host is being asked to give it up.
	leaving bool
}
