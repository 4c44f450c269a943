package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

// The linker sets these; see packaging/version.sh.
var version, commit, date, modified string

// thisBuild describes the running program.
var thisBuild = describeBuild(debug.ReadBuildInfo())

// protocolVersion is the wire protocol's major version.
const protocolVersion = 1

type versionCmd struct {
	JSON bool `help:"Print JSON."`
}

type versionInfo struct {
	Version string `json:"version"`
	Commit  string `json:"commit,omitempty"`
	// Date is the commit's, so that two builds of one commit are the same.
	Date     string `json:"date,omitempty"`
	Modified bool   `json:"modified,omitempty"`
	Go       string `json:"go"`
	Protocol int    `json:"protocol"`
}

func (c *versionCmd) Run(a *app) error {
	if c.JSON {
		return json.NewEncoder(a.stdout).Encode(thisBuild)
	}
	_, err := fmt.Fprintln(a.stdout, thisBuild)
	return err
}

func (v versionInfo) String() string {
	text := fmt.Sprintf("twg %s (protocol %d, %s)", v.Version, v.Protocol, v.Go)
	if v.Commit != "" {
		text += fmt.Sprintf("\ncommit %.12s of %.10s", v.Commit, v.Date)
	}
	if v.Modified {
		text += ", with local changes"
	}
	return text
}

// describeBuild prefers what the linker has set to what the go command recorded.
func describeBuild(build *debug.BuildInfo, recorded bool) versionInfo {
	v := versionInfo{version, commit, date, modified == "true", runtime.Version(), protocolVersion}
	if recorded && commit == "" {
		v.fromModule(build.Main.Version)
		v.fromCheckout(build.Settings)
	}
	v.Version = cmp.Or(v.Version, "0.1.0-dev")
	return v
}

var pseudoVersion = regexp.MustCompile(`(\d{14})-([0-9a-f]{12})`)

// fromModule is for "go install ...@version", which sees no checkout.
func (v *versionInfo) fromModule(module string) {
	if name, ok := strings.CutPrefix(module, "v"); ok {
		v.Version = cmp.Or(v.Version, name)
	}
	if m := pseudoVersion.FindStringSubmatch(module); m != nil {
		if at, err := time.Parse("20060102150405", m[1]); err == nil {
			v.Commit, v.Date = m[2], at.Format(time.RFC3339)
		}
	}
}

func (v *versionInfo) fromCheckout(settings []debug.BuildSetting) {
	for _, s := range settings {
		switch s.Key {
		case "vcs.revision":
			v.Commit = s.Value
		case "vcs.time":
			v.Date = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
}
