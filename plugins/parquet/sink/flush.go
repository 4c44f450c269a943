package sink

import "context"

// detach hands the open file to the sealer.
func (w *writer) detach() {
	if w.open == nil {
		return
	}
	w.queue, w.open = append(w.queue, w.open), nil
	w.timer.Reset()
	w.nudge()
}

func (w *writer) nudge() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Flush implements sdk.Flusher. It does not wait.
func (w *writer) Flush(_ context.Context, seq uint64) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer.Flush(seq) {
		w.detach()
	}
	return w.Err()
}

// Close implements sdk.Writer.
func (w *writer) Close(ctx context.Context) error {
	w.mu.Lock()
	w.closing = true
	w.detach()
	w.nudge()
	w.mu.Unlock()
	return w.Finish(ctx)
}

// release is the end of a session that failed or was aborted.
func (w *writer) release() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.drop()
	w.codec.Wait()
}

// drop gives up the files that the sealer has not taken.
func (w *writer) drop() []*file {
	w.detach()
	files := w.queue
	w.queue = nil
	for _, f := range files {
		f.body.Discard()
	}
	close(w.moved)
	w.moved = make(chan struct{})
	return files
}
