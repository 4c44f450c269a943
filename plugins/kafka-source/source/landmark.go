package source

import (
	"context"
	"slices"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
)

// Brokers that are restored from a snapshot give out leader epochs a second time, and see no
// difference between the two logs. But all records of such an epoch are new, so any one shows it.

// landmark is the first record or marker that was seen of an epoch. It is known by its timestamp
// alone, since a proxy may mask or decrypt its content differently each time.
type landmark struct{ position, timestampMS int64 }

// landmarks ascend, and share no memory that is written.
type landmarks []landmark

// maxLandmarks bounds how many epochs back a fork can be located.
const maxLandmarks = 8

func (l landmarks) with(m landmark) landmarks {
	return slices.Concat(l[max(0, len(l)-maxLandmarks+1):], landmarks{m})
}

// within are those that belong to the epochs, and lie below end.
func (l landmarks) within(epochs history, end int64) landmarks {
	return slices.DeleteFunc(slices.Clone(l), func(m landmark) bool {
		return len(epochs) == 0 || m.position < epochs[0].from || m.position >= end
	})
}

// lacksLandmark reports whether the last epoch has none.
func (p past) lacksLandmark() bool {
	e, l := len(p.epochs), len(p.landmarks)
	return e > 0 && (l == 0 || p.landmarks[l-1].position < p.epochs[e-1].from)
}

// landmarksBelow is for the run's holder, which may have forgotten epochs that the sender has not.
func (x *run) landmarksBelow(end int64) landmarks {
	return x.sentPast().landmarks.within(x.epochs, end)
}

func (x *run) lastLandmark(end int64) (landmark, bool) {
	if below := x.landmarksBelow(end); len(below) > 0 {
		return below[len(below)-1], true
	}
	return landmark{}, false
}

// sighting is what a log has at a landmark's position.
type sighting int

const (
	noRecord sighting = iota
	sameRecord
	otherRecord
)

// lookAt believes a difference only if it sees it twice, because no checksum covers a batch's offset.
func (r *reader) lookAt(ctx context.Context, x *run, m landmark) (sighting, error) {
	for range 2 {
		batches, err := r.firstBatch(ctx, x, m.position)
		if err != nil || len(batches) == 0 {
			return noRecord, err
		}
		switch found, err := r.landmarkIn(batches, m.position); {
		case found == nil || found.position != m.position:
			return noRecord, err
		case *found == m:
			return sameRecord, nil
		}
	}
	return otherRecord, nil
}

// landmarkIn returns the first batch's first record from a position on, or nil.
func (r *reader) landmarkIn(batches []byte, position int64) (*landmark, error) {
	b, _, err := recordbatch.Read(batches)
	if err != nil || b.First > position || b.Records == 0 {
		return nil, err
	}
	r.expanding.Lock()
	defer r.expanding.Unlock()
	expand := recordbatch.NewDecompressor(int(r.set.MaxBatchBytes))
	defer expand.Close()
	payload, err := expand.Expand(&b)
	if err != nil {
		return nil, err
	}
	return findLandmark(&b, payload, position)
}

func findLandmark(b *recordbatch.Batch, payload []byte, position int64) (*landmark, error) {
	var records recordbatch.Reader
	records.Reset(b, payload)
	rec := records.Next()
	if rec != nil && b.MayHaveShifted(rec) {
		return nil, nil
	}
	for ; rec != nil; rec = records.Next() {
		if rec.Offset >= position {
			return &landmark{rec.Offset, rec.TimestampMS}, nil
		}
	}
	return nil, records.Err()
}
