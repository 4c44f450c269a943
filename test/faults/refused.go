package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/twg-io/twg/test/faults/orders"
	"github.com/twg-io/twg/test/faults/verify"
)

// refusedByLake reads the directory's refused records as a user does.
func (r *run) refusedByLake(ctx context.Context) (out []orders.Row, err error) {
	cmd := exec.CommandContext(ctx, filepath.Join(r.hosts.bin, "twg"), "refused", "export", "--sink", lakeLane, r.hosts.file)
	cmd.Env = append(os.Environ(), "TWG_PLUGIN_DIR="+r.hosts.bin, hostRoleEnv+"=both", dsnEnv+"="+r.hosts.dsn)
	cmd.Stderr = r.hosts.log
	text, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("twg refused export: %w; see host.log", err)
	}
	for line := range bytes.Lines(text) {
		var e exported
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, fmt.Errorf("twg refused export: %w", err)
		}
		out = append(out, orders.Row{Place: e.Place, ID: string(e.Key), Reason: e.Reason, Payload: string(e.Value)})
	}
	return out, nil
}

type exported struct {
	verify.Place
	Reason     string
	Key, Value exportedBytes
}

type exportedBytes string

func (b *exportedBytes) UnmarshalJSON(text []byte) error {
	if text[0] != '{' {
		return json.Unmarshal(text, (*string)(b))
	}
	var binary struct{ Base64 []byte }
	err := json.Unmarshal(text, &binary)
	*b = exportedBytes(binary.Base64)
	return err
}
