package sample

// tally sums runs up. A filled one has records.
type tally struct{ open, filled, records, bytes int }

func tallyOf(runs []*run) (t tally) {
	for _, r := range runs {
		t.add(r)
	}
	return t
}

func (t *tally) add(r *run) {
	t.records, t.bytes, t.filled = t.records+len(r.records), t.bytes+r.bytes, t.filled+min(len(r.records), 1)
	if !r.done() {
		t.open++
	}
}

func (t *tally) suffices(records int) bool { return t.bytes >= MaxBytes || t.records >= records }

// narrow divides the memory among the runs that have records, and gives up those behind the first that
// suffice. It only takes what would go in any case, so the sample does not depend on what arrives first.
func (in *inbox) narrow() (kept tally) {
	room := MaxBytes / min(max(tallyOf(in.runs).filled, 1), together)
	for _, r := range in.runs {
		if kept.filled >= together && kept.suffices(in.options.Records) {
			r.records, r.bytes, r.ended, in.narrowed = nil, 0, true, true
		}
		r.shrink(room)
		kept.add(r)
	}
	return kept
}

// shrink leaves what the run would have taken with so much room.
func (r *run) shrink(room int) {
	r.room = room
	for n := len(r.records) - 1; n > 0 && r.bytes-sizeOf(r.records[n].Record) >= room; n-- {
		r.bytes -= sizeOf(r.records[n].Record)
		r.records[n], r.records = Record{}, r.records[:n]
	}
}

// shares deals out a number of records evenly, as far as the runs have them.
func shares(runs []*run, left int) []int {
	counts := make([]int, len(runs))
	for dealt := true; dealt; {
		dealt = false
		for i, r := range runs {
			if left > 0 && counts[i] < len(r.records) {
				counts[i], left, dealt = counts[i]+1, left-1, true
			}
		}
	}
	return counts
}
