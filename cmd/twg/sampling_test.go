package main

import (
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// lookAtTopic infers and previews the earthquakes, which must leave no trace at
// the broker or in the working directory.
func lookAtTopic(t *testing.T, plugins, broker, file string) {
	for want, args := range map[string][]string{
		"is what the records' keys hold":         {"contract", "infer", "--brokers", broker, "--topic", "earthquakes", "--records", "50"},
		"1707 records: 1707 clean, 0 refused, 0": {"preview", file},
	} {
		if code, stdout, stderr := twg(append(args, "--plugin-dir", plugins)...); code != exitOK || !strings.Contains(stdout, want) {
			t.Errorf("%v: exit code %d, want %q\n%s%s", args, code, want, stdout, stderr)
		}
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(broker))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if groups, err := kadm.NewClient(client).ListGroups(t.Context()); err != nil || len(groups) > 0 {
		t.Errorf("groups %v, error %v", groups, err)
	}
	if files, err := os.ReadDir("."); err != nil || len(files) > 0 {
		t.Errorf("files %v, error %v", files, err)
	}
}
