package produce

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// portion sends a tick's records: plainly, or in a transaction that is
// committed or aborted.
func (p *Producer) portion(ctx context.Context, rng *rand.Rand, n *int64, count int) {
	how := rng.IntN(6)
	first := *n
	*n += int64(count)
	if how > 1 {
		for i := first; i < *n; i++ {
			p.send(ctx, p.plain, p.shaped(i, Content(p.cfg.Seed, i, p.cfg.Topic, p.cfg.Partitions)), p.landed)
		}
		return
	}
	p.transaction(ctx, first, *n, how == 0)
}

// transaction reports whether it has ended as asked. If the broker goes away meanwhile, a
// commit may have been carried out or not, and the driver's epoch may be stale. A new driver
// then ends whatever is still open.
func (p *Producer) transaction(ctx context.Context, from, next int64, commit bool) bool {
	if err := p.begin(); err != nil {
		p.fail(fmt.Errorf("begin transaction: %w", err))
		return false
	}
	var records []*kgo.Record
	for i := from; i < next; i++ {
		records = append(records, p.shaped(i, Content(p.cfg.Seed, i, p.cfg.Topic, p.cfg.Partitions)))
	}
	sent := p.txn.ProduceSync(ctx, records...).FirstErr() == nil
	ended := sent && p.txn.EndTransaction(ctx, kgo.TransactionEndTry(commit)) == nil
	if p.count(records, sent && commit, ended); !ended {
		p.fail(p.replaceDriver())
	}
	return ended
}

func (p *Producer) count(records []*kgo.Record, commit, ended bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range records {
		switch {
		case commit && ended:
			p.real = append(p.real, place(r))
		case commit:
			p.unsure++
		case ended:
			p.aborted++
		}
	}
}

const (
	// beginWithin bounds the wait for a broker that is away.
	beginWithin = 2 * time.Minute
	beginEvery  = 200 * time.Millisecond
)

// begin begins a transaction. A driver whose producer ID could not be had,
// because the broker went away in that moment, never asks for one again: then
// another takes its place.
func (p *Producer) begin() error {
	deadline := time.Now().Add(beginWithin)
	for {
		err := p.txn.BeginTransaction()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(beginEvery)
		if err := p.replaceDriver(); err != nil {
			return err
		}
	}
}

func (p *Producer) replaceDriver() error {
	txn, err := openTransactional(p.cfg)
	if err == nil {
		p.txn.Close()
		p.txn = txn
	}
	return err
}
