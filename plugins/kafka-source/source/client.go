package source

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/dial"
	"github.com/twg-io/twg/plugins/kafka-source/login"
)

// maxResponse bounds one response: a batch that is larger than what was asked
// for comes whole.
const maxResponse = 1 << 30

// access is what any client needs to talk to the brokers. Clients that share it share their tokens.
func (s *Settings) access(logins *login.Watch) []kgo.Opt {
	open := dial.TCP
	if s.TLS != nil {
		open = s.TLS.Dial
	}
	opts := []kgo.Opt{kgo.ClientID(s.ClientID), kgo.Dialer(dial.Lasting(open)), kgo.DisableClientMetrics()}
	if s.SASL != nil {
		opts = append(opts, kgo.SASL(logins.Login(s.SASL)))
	}
	return opts
}

// clientOptions are those of the client that keeps the membership (if there is a
// group), the commits and the connections. It fetches nothing by itself: adjust leaves it
// no partition to fetch, so it can neither reset a position nor prefetch.
func (s *Settings) clientOptions(log *slog.Logger, g groupCallbacks) []kgo.Opt {
	opts := []kgo.Opt{
		kgo.WithLogger(clientLog{log, new(sparse)}),
		kgo.MetadataMaxAge(s.MetadataMaxAge),
		kgo.MetadataMinAge(min(s.MetadataMaxAge, metadataMinAge)),
		kgo.BrokerMaxReadBytes(maxResponse),
		kgo.RetryTimeoutFn(s.clientRetries),
	}
	if s.storeManaged() {
		return opts
	}
	return append(opts, s.membership(g)...)
}

// clientRetries is how long the client repeats a request by itself. For those that we
// repeat, it ends before our deadline, which would replace the cause of the failure.
func (s *Settings) clientRetries(key int16) time.Duration {
	switch kmsg.Key(key) {
	case kmsg.Metadata, kmsg.FindCoordinator, kmsg.OffsetCommit, kmsg.DescribeGroups:
		return 2 * time.Second
	case kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.ConsumerGroupHeartbeat:
		return s.SessionTimeout // franz-go's own, as is the rest
	default:
		return 30 * time.Second
	}
}

// membership makes the client a member of the group.
func (s *Settings) membership(g groupCallbacks) []kgo.Opt {
	adjust := func(context.Context, map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
		g.admitted()
		return nil, nil
	}
	opts := append(s.balancing(g), s.subscription()...)
	if s.InstanceID != "" {
		opts = append(opts, kgo.InstanceID(s.InstanceID))
	}
	return append(opts,
		kgo.ConsumerGroup(s.Group),
		kgo.DisableAutoCommit(),
		kgo.SessionTimeout(s.SessionTimeout),
		kgo.HeartbeatInterval(s.Heartbeat),
		kgo.RebalanceTimeout(s.RebalanceTimeout),
		kgo.AdjustFetchOffsetsFn(adjust),
		kgo.OnPartitionsAssigned(g.assigned),
		kgo.OnPartitionsRevoked(g.revoked),
		kgo.OnPartitionsLost(g.lost),
	)
}

// clientLog passes the client's warnings on. While brokers are away it gives
// the same one many times a second.
type clientLog struct {
	log    *slog.Logger
	sparse *sparse
}

// Level leaves franz-go's debug lines out, also where debug is on: they are
// several a request, and would push what matters out of the last lines of
// stderr, which the host shows when the process dies.
func (l clientLog) Level() kgo.LogLevel {
	if l.log.Enabled(context.Background(), slog.LevelDebug) {
		return kgo.LogLevelInfo
	}
	return kgo.LogLevelWarn
}

func (l clientLog) Log(level kgo.LogLevel, msg string, keyvals ...any) {
	at := slog.LevelDebug
	if level <= kgo.LogLevelWarn && !misleads(msg, keyvals) { // the client retries what it calls errors
		at = slog.LevelWarn
	}
	if at >= slog.LevelWarn {
		leftOut, ok := l.sparse.now(msg)
		if !ok {
			return
		}
		if leftOut > 0 {
			keyvals = append(keyvals, "left_out", leftOut)
		}
	}
	l.log.Log(context.Background(), at, msg, plainValues(keyvals)...)
}

// misleads reports whether a warning is better left out. clientHooks report the group's errors. A topic that was
// created again is read, whatever the client says of its own fetches. A broker that wants a login hangs up, and is not silent.
func misleads(msg string, keyvals []any) bool {
	timedOut := func(v any) bool { err, _ := v.(error); return isTimeout(err) }
	return msg == "group manage loop errored" || strings.HasPrefix(msg, "metadata has a new ID for a topic") ||
		strings.HasSuffix(msg, "(is SASL missing?)") && slices.ContainsFunc(keyvals, timedOut)
}
