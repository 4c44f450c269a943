package contract

import (
	"cmp"
	"errors"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Mode is how a sink writes rows. Only Upsert gets rows that delete or are partial.
type Mode uint8

const (
	Append Mode = iota
	Upsert
)

const (
	// arrowLimit keeps columns well within Arrow's 32-bit offsets.
	arrowLimit = 1 << 30
	maxPending = 256
)

// Converter turns frames into rows, for one goroutine.
type Converter struct {
	// MaxBytes, unless zero, is roughly how large the rows of one call may get.
	MaxBytes int
	// OnlyJudge leaves the clean rows out of the result, and out of what the set observes.
	OnlyJudge bool

	set      *Set
	builders []*builder
	record   record

	fates   []Fate
	refused []sdk.Refusal
	// unmeasured weighs the records since the size of the rows was last looked at.
	unmeasured   int
	pending      []error
	firstPending int
}

// NewConverter returns a converter with buffers of its own.
func (s *Set) NewConverter(mode Mode) *Converter {
	cv := &Converter{set: s}
	for _, c := range s.contracts {
		cv.builders = append(cv.builders, newBuilder(c, mode, cv.readerFor(c)))
	}
	return cv
}

// readerFor lets contracts that read alike decode a record once.
func (cv *Converter) readerFor(c *Contract) *reader {
	for _, b := range cv.builders {
		if b.readsLike(c) {
			return b.reader
		}
	}
	return newReader(c, &cv.record)
}

// Convert gives each record in ranges (nil: all) its outcome. The result shares no
// memory with f or cv. It fails with a *PendingError or a *TooLargeError.
func (cv *Converter) Convert(f frame.View, ranges []sdk.RowRange) (*sdk.Typed, Counts, error) {
	cv.record.frame, cv.fates = f, cv.fates[:0]
	defer cv.reset()
	var err error
	for _, r := range (&sdk.Batch{Frame: f, Rows: ranges}).RowRanges() {
		if err = cv.convertRange(r); err != nil {
			break
		}
	}
	if cv.pending != nil {
		err = &PendingError{cv.firstPending, errors.Join(cv.pending...)}
	}
	if err != nil {
		return nil, nil, err
	}
	return cv.finish()
}

// Fates has one entry for each record of the last Convert, until the next.
func (cv *Converter) Fates() []Fate { return cv.fates }

func (cv *Converter) convertRange(r sdk.RowRange) error {
	var route []int
	for row, stream := r.From, -1; row < r.To; row++ {
		cv.record.moveTo(row)
		if k := cv.record.frame.StreamIndex(row); k != stream {
			stream, route = k, cv.set.route(cv.record.stream().Topic)
		}
		i, v := cv.dispatch(route)
		cv.note(i, v)
		if cv.tooLarge(row == r.To-1) {
			return &TooLargeError{row, cv.builders[i].spec.Name}
		}
	}
	return nil
}

func (cv *Converter) note(i int, v *verdict) {
	b, outcome := cv.builders[i], Refused
	switch {
	case v == nil:
		b.clean, outcome = b.clean+1, Clean
	case v == filtered:
		b.filtered, outcome = b.filtered+1, Filtered
	case v.pending():
		cv.await(v.err)
	default:
		cv.refused = append(cv.refused, sdk.Refusal{
			Row: cv.record.row, Contract: b.spec.Name, Reason: v.reason, Rule: v.rule, Detail: v.detail(),
		})
	}
	cv.fates = append(cv.fates, Fate{int32(i), outcome})
}

func (cv *Converter) await(err error) {
	if cv.pending == nil {
		cv.firstPending = cv.record.row
	}
	if len(cv.pending) < maxPending && !slices.ContainsFunc(cv.pending, func(e error) bool { return errors.Is(err, e) }) {
		cv.pending = append(cv.pending, err)
	}
}

// tooLarge measures about a thousand times on the way to the limit.
func (cv *Converter) tooLarge(last bool) bool {
	const refusalBytes = 256
	limit := min(cmp.Or(cv.MaxBytes, arrowLimit), arrowLimit)
	if cv.unmeasured += len(cv.record.payload) + 256; cv.unmeasured < min(limit>>10, 16<<10) && !last {
		return false
	}
	cv.unmeasured = 0
	size := len(cv.refused) * refusalBytes
	for _, b := range cv.builders {
		size += b.size()
	}
	return size > limit
}

func (cv *Converter) finish() (*sdk.Typed, Counts, error) {
	typed := &sdk.Typed{Refused: append([]sdk.Refusal(nil), cv.refused...)}
	for i, b := range cv.builders {
		if b.rows == 0 || cv.OnlyJudge {
			continue
		}
		stream, err := b.encode(cv.set.newStream)
		if err != nil {
			return nil, nil, err
		}
		typed.Tables = append(typed.Tables, sdk.TableRows{Contract: b.spec.Name, Arrow: stream})
		cv.set.observers[i].note(b)
	}
	return typed, cv.counts(), nil
}

func (cv *Converter) counts() Counts {
	counts := Counts{}
	for _, b := range cv.builders {
		if b.clean > 0 {
			counts[Tally{Contract: b.spec.Name, Outcome: Clean}] = b.clean
		}
		if b.filtered > 0 {
			counts[Tally{Contract: b.spec.Name, Outcome: Filtered}] = b.filtered
		}
	}
	counts.addRefused(cv.refused)
	return counts
}

// addRefused looks a run of like refusals up once.
func (c Counts) addRefused(refused []sdk.Refusal) {
	for len(refused) > 0 {
		first, n := &refused[0], 1
		for n < len(refused) && refused[n].Rule == first.Rule && refused[n].Reason == first.Reason && refused[n].Contract == first.Contract {
			n++
		}
		c[Tally{first.Contract, Refused, first.Reason, first.Rule}] += n
		refused = refused[n:]
	}
}

func (cv *Converter) reset() {
	if clear(cv.refused); cap(cv.refused) > 4*len(cv.refused) {
		cv.refused = nil
	}
	cv.refused, cv.pending, cv.unmeasured = cv.refused[:0], nil, 0
	cv.record.frame, cv.record.payload = frame.View{}, nil
	for _, b := range cv.builders {
		b.reset()
	}
}
