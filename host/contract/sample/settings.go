package sample

import (
	"encoding/json"
	"errors"

	"github.com/twg-io/twg/sdk"
)

// Detach changes the settings of a source that comes with twg so that it reads
// on its own: by partition instead of in a group, and files once.
func Detach(plugin string, s sdk.Settings) (sdk.Settings, error) {
	var set map[string]json.RawMessage
	if err := json.Unmarshal(s.JSON(), &set); err != nil {
		return s, err
	}
	switch plugin {
	case "kafka-source":
		leaveGroup(set)
	case "file-source":
		set["follow"] = json.RawMessage("false")
	}
	text, err := json.Marshal(set)
	return sdk.NewSettings(text), err
}

// HeadlessDelimiter is empty unless the settings say that the records are CSV without a header.
func HeadlessDelimiter(plugin string, s sdk.Settings) string {
	set := struct {
		Format    string `json:"format"`
		Delimiter string `json:"delimiter"`
		Header    bool   `json:"header"`
	}{Delimiter: ",", Header: true}
	if plugin != "file-source" || json.Unmarshal(s.JSON(), &set) != nil || set.Format != "csv" || set.Header {
		return ""
	}
	return set.Delimiter
}

func leaveGroup(set map[string]json.RawMessage) {
	for _, name := range []string{"group", "instance_id", "adopt_offsets"} {
		delete(set, name)
	}
	if set["partitions"] == nil {
		set["partitions"] = json.RawMessage(`["all"]`)
	}
	if string(set["start"]) == `"latest"` {
		delete(set, "start")
	}
}

// Harmless says why reading a source could disturb a pipeline, or returns nil.
func Harmless(caps sdk.Capabilities) error {
	switch {
	case caps.Origin != sdk.OriginReplayable:
		return errors.New("reading it would take records away from the pipeline")
	case caps.Position != sdk.PositionStore:
		return errors.New("its server keeps the position, so reading it could disturb a running pipeline")
	}
	return nil
}
