package source

// minFetch is the least that is worth a request.
const minFetch = 64 << 10

// requestBytes is what the next request may ask for. Shares are not reserved, since a
// quiet or slow broker would keep its own for as long as it likes.
func (r *reader) requestBytes(credit int64) int64 {
	brokers := min(len(r.cluster.brokerIDs()), r.table.countRuns())
	return r.set.share(credit, int64(brokers), r.queued.Load())
}

// share divides the prefetch among all brokers, which have one response each besides
// the one that is being sent. Only those whose responses are queued compete for the credit.
func (s *Settings) share(credit, brokers, queued int64) int64 {
	n := min(s.prefetch()/(brokers+1), credit/(queued+1))
	return min(max(n, minFetch), int64(s.FetchMaxBytes))
}
