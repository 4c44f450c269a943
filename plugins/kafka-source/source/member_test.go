package source

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"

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
	if _, err := open(&set, slog.Default(), idleHost{newHost(nil)}, waitListener{sdk.Waiting, sdk.DoneWaiting}); err != nil {
		panic(err)
	}
	<-time.After(waitFor)
}

type idleHost struct{ *host }

func (idleHost) Assigned(context.Context, []sdk.Assignment) error {
	_, err := fmt.Println("assigned")
	return err
}
