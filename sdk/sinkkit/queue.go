package sinkkit

import (
	"context"
	"sync"
	"time"
)

// Queue holds the jobs that wait for one worker, up to Limits.Bytes. One job
// always fits.
type Queue struct {
	limits Limits
	ended  chan struct{} // closed with the queue

	mu      sync.Mutex
	jobs    []*Job
	bytes   int64
	closed  bool
	changed chan struct{} // closed and replaced with every change
}

func newQueue(limits Limits) *Queue {
	return &Queue{limits: limits, ended: make(chan struct{}), changed: make(chan struct{})}
}

func (q *Queue) signal() {
	close(q.changed)
	q.changed = make(chan struct{})
}

// push waits for room.
func (q *Queue) push(ctx context.Context, j *Job) error {
	for {
		retry, err := q.offer(j)
		if retry == nil {
			return err
		}
		select {
		case <-retry:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (q *Queue) offer(j *Job) (retry <-chan struct{}, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return nil, ErrClosed
	}
	if len(q.jobs) > 0 && q.bytes+j.bytes > q.limits.Bytes {
		return q.changed, nil
	}
	q.jobs, q.bytes = append(q.jobs, j), q.bytes+j.bytes
	q.signal()
	return nil, nil
}

func (q *Queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		close(q.ended)
	}
	q.closed = true
	q.signal()
}

// Drain calls commit with the jobs of one transaction after another, until the
// session is closed, ctx ends or commit fails.
func (q *Queue) Drain(ctx context.Context, commit func(context.Context, []*Job) error) error {
	for jobs := q.pop(ctx); len(jobs) > 0 && ctx.Err() == nil; jobs = q.pop(ctx) {
		if err := commit(ctx, jobs); err != nil {
			return err
		}
	}
	return nil
}

// group is the jobs of one transaction.
type group struct {
	jobs        []*Job
	rows, bytes int64
}

// pop waits for a job, and then for more of them up to the limits.
func (q *Queue) pop(ctx context.Context) []*Job {
	var g group
	var late <-chan time.Time
	for more := q.fill(&g); more != nil; more = q.fill(&g) {
		if late == nil && len(g.jobs) > 0 {
			late = time.After(q.limits.Age)
		}
		select {
		case <-more:
		case <-late:
			return g.jobs
		case <-ctx.Done():
			return nil
		}
	}
	return g.jobs
}

// fill moves jobs to g. It returns nil if g is complete.
func (q *Queue) fill(g *group) (more <-chan struct{}) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.jobs) > 0 {
		j := q.jobs[0]
		if len(g.jobs) > 0 && (g.rows+j.rows > q.limits.Rows || g.bytes+j.bytes > q.limits.Bytes) {
			return nil
		}
		q.jobs[0] = nil
		q.jobs, q.bytes = q.jobs[1:], q.bytes-j.bytes
		g.jobs, g.rows, g.bytes = append(g.jobs, j), g.rows+j.rows, g.bytes+j.bytes
		q.signal()
	}
	if q.closed || len(g.jobs) > 0 && (q.limits.Age <= 0 || q.limits.Reached(g.rows, g.bytes)) {
		return nil
	}
	return q.changed
}
