package source

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// memberEnv makes the test binary a member of a group, to be killed. It holds
// the settings.
const memberEnv = "TWG_TEST_MEMBER"

func serveAsMember(settings string) {
	var set Settings
	if err := json.Unmarshal([]byte(settings), &set); err != nil {
		panic(err)
	}
	open(&set, slog.Default(), idleHost{newHost(nil)}, waitListener{sdk.Waiting, sdk.DoneWaiting})
	<-time.After(waitFor)
}

type idleHost struct{ *host }

func (idleHost) Assigned(context.Context, []sdk.Assignment) error {
	_, err := fmt.Println("assigned")
	return err
}

func TestCloseWhileJoining(t *testing.T) {
	t.Parallel()
	b := filled(t)
	b.ControlKey(int16(kmsg.JoinGroup), func(kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		return nil, nil, true // no answer
	})
	set := b.settings("g", "t")
	set.RebalanceTimeout = time.Hour
	h := newHost(t).open(set)
	h.untilWaiting(`joining group "g"`)
	defer b.Close() // ends a Close that hangs
	var closed atomic.Bool
	go func() { closed.Store(h.reader.Close(t.Context()) == nil) }()
	b.poll("end of Close", closed.Load)
}
