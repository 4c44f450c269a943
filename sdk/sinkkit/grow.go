package sinkkit

import (
	"context"
	"hash/maphash"

	"github.com/twg-io/twg/sdk"
)

// growth holds the places of workers that have not been hired yet.
type growth struct {
	hire   func(context.Context) Worker
	places []chan Worker
}

// RunGrouped is Run, except that streams with the same partition number whose topics have
// the same family share a worker, and so keep their order, as a file and its successor must.
func (w *Batcher) RunGrouped(family func(topic string) string, workers ...Worker) {
	w.family = family
	w.Run(workers...)
}

// RunUpTo is RunGrouped for a sink whose workers are costly. It begins with first. Write
// calls hire for each new group, until there are most workers or hire returns nil.
func (w *Batcher) RunUpTo(most int, family func(topic string) string, first Worker, hire func(context.Context) Worker) {
	w.growth = &growth{hire: hire}
	workers := []Worker{first}
	for range most - 1 {
		place := make(chan Worker)
		w.growth.places, workers = append(w.growth.places, place), append(workers, standIn(place))
	}
	w.RunGrouped(family, workers...)
	w.working = 1
}

// standIn waits for a worker to take its place.
func standIn(place <-chan Worker) Worker {
	return func(ctx context.Context, q *Queue) error {
		select {
		case work := <-place:
			return work(ctx, q)
		case <-q.ended:
			return nil
		}
	}
}

// maxTurns is how many streams are remembered. Files can come and go without end.
const maxTurns = 4096

var turnSeed = maphash.MakeSeed()

// workerFor gives new streams to the workers in turn, and after maxTurns by their hash.
func (w *Batcher) workerFor(ctx context.Context, s sdk.Stream) int {
	if w.family != nil {
		s = sdk.Stream{Topic: w.family(s.Topic), Partition: s.Partition}
	}
	if i, known := w.workerOf[s]; known {
		return i
	}
	if len(w.workerOf) == maxTurns {
		return int(maphash.Comparable(turnSeed, s) % uint64(w.working))
	}
	if len(w.workerOf) == w.working && w.working < len(w.queues) {
		w.grow(ctx)
	}
	w.workerOf[s] = len(w.workerOf) % w.working
	return w.workerOf[s]
}

func (w *Batcher) grow(ctx context.Context) {
	work, q := w.growth.hire(ctx), w.queues[w.working]
	if work == nil {
		return
	}
	select {
	case w.growth.places[w.working-1] <- work:
		w.working++
	case <-q.ended:
		_ = work(ctx, q) // it has no jobs, and only releases what it holds
	}
}
