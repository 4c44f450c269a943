package peers

import (
	"context"
	_ "embed"
	"os/exec"
	"strconv"
)

//go:embed bento.go.txt
var bentoMain string

var (
	telegrafModule = module{
		path: "github.com/influxdata/telegraf", version: "v1.37.2",
		tags: "custom,inputs.kafka_consumer,outputs.postgresql,parsers.value,parsers.influx",
	}
	bentoModule = module{path: "github.com/warpstreamlabs/bento", version: "v1.14.1", main: bentoMain}
)

// telegrafOrigin makes Telegraf keep all else that it can see of a record.
const telegrafOrigin = `topic_tag = "topic"
  msg_headers_as_tags = ["traceparent"]`

func telegraf(connections int, moreInput string) func(context.Context) (Runner, string, error) {
	return func(ctx context.Context) (Runner, string, error) {
		program, version, err := telegrafModule.find(ctx)
		return &Process{Command: func(j Job) (*exec.Cmd, error) {
			_, err := j.write("telegraf.conf", "${pool}", strconv.Itoa(connections), "${more}", moreInput)
			return exec.Command(program, "--config", "telegraf.conf"), err
		}}, version, err
	}
}

func bento(ctx context.Context) (Runner, string, error) {
	program, version, err := bentoModule.find(ctx)
	return &Process{Command: func(j Job) (*exec.Cmd, error) {
		_, err := j.write("bento.yaml")
		return exec.Command(program, "-c", "bento.yaml"), err
	}}, version, err
}
