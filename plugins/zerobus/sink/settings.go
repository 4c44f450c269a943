package sink

import (
	"cmp"
	"crypto/x509"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/sdk"
)

// What becomes a row.
const (
	contractRows = "contract"
	valueRows    = "value"
	rawRows      = "raw"
)

type settings struct {
	Endpoint     string `twg:"endpoint,required" doc:"the Zerobus endpoint: https://WORKSPACE_ID.zerobus.REGION.cloud.databricks.com"`
	WorkspaceURL string `twg:"workspace_url,required" doc:"the workspace, which issues tokens and describes tables"`
	WorkspaceID  string `twg:"workspace_id" doc:"the workspace's number, if endpoint does not begin with it"`
	ClientID     string `twg:"client_id,required" validate:"min=1" doc:"application id of the service principal"`
	ClientSecret string `twg:"client_secret,required,sensitive" validate:"min=1" doc:"its OAuth secret"`
	Table        string `twg:"table,required" doc:"catalog.schema.table, which must exist; with several contracts it needs {contract}"`
	RefusedTable string `twg:"refused_table" doc:"table for records that become no row; without it the first one halts the pipeline"`
	Rows         string `twg:"rows" validate:"oneof=contract|value|raw" doc:"what a row is made of: contract (the default if the pipeline has one), value (otherwise) or raw"`
	Encoding     string `twg:"encoding" validate:"oneof=proto|json" doc:"how rows travel: proto (the default) or json; values always travel as json"`

	Streams        int           `twg:"streams" default:"1" validate:"min=1,max=64" doc:"Zerobus streams for each table; a partition keeps to one"`
	MessageBytes   sdk.ByteSize  `twg:"max_message_bytes" default:"2MiB" validate:"min=1KiB,max=10MiB" doc:"rows of a batch share a message up to this size; a larger row travels alone"`
	FlightBytes    sdk.ByteSize  `twg:"max_inflight_bytes" default:"32MiB" validate:"min=1KiB,max=1GiB" doc:"unacknowledged bytes of one stream"`
	FlightMessages int           `twg:"max_inflight_messages" default:"256" validate:"min=1,max=10000" doc:"unacknowledged messages of one stream"`
	ConnectTimeout time.Duration `twg:"connect_timeout" default:"15s" validate:"min=100ms,max=10m" doc:"bounds one attempt to open a stream"`
	AckTimeout     time.Duration `twg:"ack_timeout" default:"1m" validate:"min=100ms,max=1h" doc:"a connection is given up when for this long nothing new was acknowledged, nor more of the oldest message sent"`
	Retries        int           `twg:"retries" default:"4" validate:"min=0,max=1000" doc:"attempts without progress before the session fails and the host opens another"`
	CAFile         string        `twg:"ca_file" doc:"PEM file of authorities to trust instead of the system's"`
	Proxy          string        `twg:"proxy,sensitive" doc:"URL of an HTTP proxy, instead of HTTPS_PROXY and NO_PROXY"`

	contracts                     []sdk.Contract
	endpoint, workspaceURL, proxy *url.URL
}

func readSettings(in sdk.Settings) (*settings, sdk.Diagnostics) {
	s := &settings{contracts: in.Contracts()}
	diags := in.Decode(s)
	var more sdk.Diagnostics
	s.checkAddresses(&more)
	s.checkProxy(&more)
	s.checkRows(&more)
	s.checkTables(&more)
	for _, d := range more { // one complaint a setting
		if !slices.ContainsFunc(diags, func(have sdk.Diagnostic) bool { return slices.Equal(have.Path, d.Path) }) {
			diags = append(diags, d)
		}
	}
	return s, diags
}

func (s *settings) checkAddresses(diags *sdk.Diagnostics) {
	var err error
	if s.workspaceURL, err = workspace.ParseAddress(s.WorkspaceURL); err != nil {
		diags.Errorf("workspace_url", "Invalid address", err.Error())
	}
	if s.endpoint, err = workspace.ParseAddress(s.Endpoint); err != nil {
		diags.Errorf("endpoint", "Invalid address", err.Error())
		return
	}
	label, _, _ := strings.Cut(s.endpoint.Hostname(), ".")
	s.WorkspaceID = cmp.Or(s.WorkspaceID, label)
	if _, err := strconv.ParseUint(s.WorkspaceID, 10, 64); err != nil && !workspace.IsLocal(s.endpoint) {
		diags.Errorf("endpoint", "The workspace's number is not known", "A Zerobus endpoint begins with it. If yours does not, set workspace_id to that number.")
	}
}

func (s *settings) checkProxy(diags *sdk.Diagnostics) {
	if s.Proxy == "" {
		return
	}
	u, err := url.Parse(s.Proxy)
	if err != nil || u.Host == "" || len(u.Path) > 1 || u.Scheme != "http" && u.Scheme != "https" {
		diags.Errorf("proxy", "Invalid address", "Write http://HOST:PORT or https://HOST:PORT, with USER:PASSWORD@ before the host if needed.")
	}
	s.proxy = u
}

func (s *settings) checkRows(diags *sdk.Diagnostics) {
	if s.Rows == "" && len(s.contracts) > 0 {
		s.Rows = contractRows
	}
	if s.Rows = cmp.Or(s.Rows, valueRows); s.Rows == valueRows && s.Encoding == string(encode.Proto) {
		diags.Errorf("encoding", "Values travel as JSON", `Remove encoding, give the pipeline a contract, or set rows = "raw".`)
	}
	if s.Rows != contractRows {
		s.contracts = nil
	}
	s.Encoding = cmp.Or(s.Encoding, string(encode.Proto))
}

var tableName = regexp.MustCompile(`^[\w-]{1,255}\.[\w-]{1,255}\.\w{1,255}$`)

func (s *settings) checkTables(diags *sdk.Diagnostics) {
	seen := map[string]bool{}
	for _, t := range s.targets() {
		if !tableName.MatchString(t.name) {
			diags.Errorf(t.setting, "Invalid table name", "Write catalog.schema.table with ASCII letters, digits and underscores. In table, {contract} stands for the name of a contract.")
		} else if seen[t.name] {
			diags.Errorf(t.setting, "Different rows for one table", "Refused records need a table of their own, and so does each contract: put {contract} into table.")
		}
		seen[t.name] = true
	}
}

// workspaceConfig reads ca_file, so a renewed one counts from the next session.
func (s *settings) workspaceConfig() (workspace.Config, error) {
	cfg := workspace.Config{URL: s.workspaceURL, ID: s.WorkspaceID, ClientID: s.ClientID, ClientSecret: s.ClientSecret, Network: workspace.Network{Proxy: s.proxy}}
	if s.CAFile == "" {
		return cfg, nil
	}
	text, err := os.ReadFile(s.CAFile)
	if err != nil {
		return cfg, sdk.Errorf(sdk.KindFatal, "read ca_file", "%w", err)
	}
	if cfg.Network.Roots = x509.NewCertPool(); !cfg.Network.Roots.AppendCertsFromPEM(text) {
		return cfg, sdk.Errorf(sdk.KindFatal, "read ca_file", "%s holds no PEM certificate", s.CAFile)
	}
	return cfg, nil
}
