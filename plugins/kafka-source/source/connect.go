package source

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// connect makes the client, which joins the group at once.
func (r *reader) connect(ctx context.Context, seed string) error {
	lasting, hangUp := context.WithCancel(context.WithoutCancel(ctx))
	opts := append(r.set.clientOptions(r.log, r.groupCallbacks(ctx)), kgo.WithHooks(clientHooks{r}), kgo.WithContext(lasting))
	client, err := r.seeds.newClient([]string{seed}, opts...)
	if err != nil {
		hangUp()
		return err
	}
	r.client, r.cluster.client, r.hangUp, r.seeds.inUse = client, client, hangUp, []string{seed}
	r.connected.Store(true)
	r.begin(ctx)
	return nil
}

// begin starts the goroutines that need the client.
func (r *reader) begin(ctx context.Context) {
	if r.set.storeManaged() {
		r.assignNamed()
	} else {
		r.wg.Go(func() { r.watchGroup(ctx) })
		r.wg.Go(func() { r.watchOthers(ctx) })
		r.wg.Go(func() { r.watchStandby(ctx) })
		r.wg.Go(func() { r.explainAssignment(ctx) })
		if r.set.InstanceID != "" {
			r.wg.Go(func() { r.reviewAssignment(ctx) })
		}
	}
	r.wg.Go(func() { r.watchSeeds(ctx) })
	r.wg.Go(func() { r.announce(ctx) })
	r.wg.Go(func() { r.reportLag(ctx) })
	r.wg.Go(func() { r.newSender().run(ctx, r.chunks) })
}

// leaveTimeout bounds leaving the group when ctx leaves less time, or none:
// the others wait for a member that did not leave until its session ends.
const leaveTimeout = 2 * time.Second

func (r *reader) disconnect(ctx context.Context) {
	leave, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveTimeout)
	defer cancel()
	if err := r.client.LeaveGroupContext(leave); err != nil {
		r.log.Debug("leave group", "group", r.set.Group, "error", err)
	}
	r.hangUp() // or Close would wait for a join, and so for a dead member
	r.client.Close()
}
