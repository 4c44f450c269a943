package source

// history says which leader epochs the records of a stream have: each entry's
// from its position on. What was before the first entry is not known. Entries
// ascend in both; histories share no memory that is written.
//
// It is what a cursor carries. A log that was cut and filled anew has, from the
// cut on, records of an epoch that a reader of the old ones does not know.
type history []epochFrom

type epochFrom struct {
	epoch int32
	from  int64
}

// maxHistory bounds what is remembered: leaders change seldom.
const maxHistory = 32

// last is the newest epoch; -1: none is known.
func (h history) last() int32 {
	if len(h) == 0 {
		return -1
	}
	return h[len(h)-1].epoch
}

// with adds an epoch, unless it is not newer.
func (h history) with(epoch int32, from int64) history {
	if epoch <= h.last() {
		return h
	}
	old := h[max(0, len(h)-maxHistory+1):]
	return append(append(make(history, 0, len(old)+1), old...), epochFrom{epoch, from})
}

// below is what is known of records below a position.
func (h history) below(position int64) history {
	for len(h) > 0 && h[len(h)-1].from >= position {
		h = h[:len(h)-1]
	}
	return h
}
