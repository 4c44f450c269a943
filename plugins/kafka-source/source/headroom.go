package source

import "runtime"

// headroomBytes is how much more garbage may gather before it is collected. The
// client allocates every response anew, and little else is live: left alone, the
// collector runs every few responses and returns pages that are needed again at
// once, which is a tenth of the process's CPU for an uncompressed topic.
const headroomBytes = 16 << 20

// WithHeadroom runs f with that much room. The collector takes a block for live
// that is never touched, and so never resident. A higher GOGC would multiply a
// large heap as well.
func WithHeadroom(f func()) {
	ballast := make([]byte, headroomBytes)
	f()
	runtime.KeepAlive(ballast)
}
