package linklog

// CheckpointEvery is how many commits follow a checkpoint at least, before the log
// itself writes the next.
const CheckpointEvery = 128

// commitEntries is what a commit counts for besides its own entries.
const commitEntries = 64

// checkpointDue waits until the commits since the last checkpoint weigh as much as it
// does. At a fixed interval, each commit would cost more as the state grows.
func (l *Log[C]) checkpointDue() bool {
	return l.last-l.checkpoint.Load() >= l.Every && l.unpaid <= 0
}

// weigh notes the commit that was just applied.
func (l *Log[C]) weigh(c C) {
	if l.codec.IsCheckpoint(c) {
		l.previous, l.unpaid = l.checkpoint.Swap(l.last), l.codec.Entries(c)
	} else {
		l.unpaid -= commitEntries + l.codec.Entries(c)
	}
}

func (l *Log[C]) buildCheckpoint() (*Temp, C, error) { return l.Plain(l.codec.Whole()) }
