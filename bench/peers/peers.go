// Package peers runs the programs that twg is compared with. Their settings are the
// files in this directory.
package peers

import "context"

// Peer is a program, set up in one way, that copies a topic into a table.
type Peer struct {
	Name string
	// Columns define its table; empty: it creates the table itself.
	Columns string
	// Identity lists the columns that tell records apart.
	Identity string
	// FaultsOnly leaves it out of the rates, because it does less work than the others.
	FaultsOnly bool
	// Warms means that it gets faster with use and should first run unmeasured.
	Warms bool
	// Get finds, fetches or builds it.
	Get func(context.Context) (r Runner, version string, err error)
}

// Runner runs one job at a time.
type Runner interface {
	// Start returns the process that does the job.
	Start(context.Context, Job) (pid int, err error)
	// Stop ends the job in good order. The process may stay for the next one.
	Stop(context.Context) error
	// Kill ends the process with SIGKILL, if there is one.
	Kill()
}

const (
	keyedByTime   = "time timestamp primary key, value text"
	keyedByOffset = "part int, pos bigint, value text, primary key (part, pos)"
)

// All returns the peers.
func All() []Peer {
	return []Peer{
		{Name: "telegraf", Columns: keyedByTime, Identity: "time", Get: telegraf(1, "")},
		{Name: "telegraf-pool", Columns: keyedByTime, Identity: "time", Get: telegraf(4, "")},
		{Name: "telegraf-headers", Columns: keyedByTime + ", topic text not null, traceparent text not null", Identity: "time", Get: telegraf(1, telegrafOrigin)},
		{Name: "telegraf-no-key", Columns: "time timestamp, value text", Identity: "time", Get: telegraf(1, ""), FaultsOnly: true},
		{Name: "bento", Columns: keyedByOffset, Identity: "part, pos", Get: bento},
		{Name: "connect", Columns: keyedByOffset, Identity: "part, pos", Get: connect, Warms: true},
	}
}
