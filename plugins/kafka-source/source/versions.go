package source

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// lastFetchByName is the last version that names topics. A broker with an old
	// inter.broker.protocol.version offers later ones, but has no topic ids for them.
	lastFetchByName = 12
	// firstFetchWithCuts is the version from which a broker reports by itself
	// that its log was cut.
	firstFetchWithCuts = 12
)

// fetchByName is a Fetch request for topics without ids.
type fetchByName struct{ *kmsg.FetchRequest }

func (fetchByName) MaxVersion() int16 { return lastFetchByName }

// Timeout and SetTimeout implement kmsg.TimeoutRequest, by which the client
// allows for the time that the broker holds the request.
func (f fetchByName) Timeout() int32      { return f.MaxWaitMillis }
func (f fetchByName) SetTimeout(ms int32) { f.MaxWaitMillis = ms }

// versioned keeps a request to the versions that can address all its topics.
func versioned(req *kmsg.FetchRequest) kmsg.Request {
	if slices.ContainsFunc(req.Topics, func(t kmsg.FetchRequestTopic) bool { return t.TopicID == [16]byte{} }) {
		return fetchByName{req}
	}
	return req
}
