package peers

import (
	"embed"
	"os"
	"path/filepath"
	"strings"
)

//go:embed telegraf.conf bento.yaml worker.properties connector.json
var settings embed.FS

// Job says what to copy where.
type Job struct {
	Broker, Topic, Group string
	Database             string // host and port
	DSN, Table           string
	Dir                  string // gets the settings and the log
}

// Log is the file with the program's messages.
func (j Job) Log() string { return filepath.Join(j.Dir, "log") }

// write fills in a file of settings and puts it into Dir. more are further pairs of
// placeholder and value.
func (j Job) write(name string, more ...string) (text string, err error) {
	b, err := settings.ReadFile(name)
	if err != nil {
		return "", err
	}
	text = strings.NewReplacer(append(more, "${broker}", j.Broker, "${topic}", j.Topic, "${group}", j.Group,
		"${database}", j.Database, "${dsn}", j.DSN, "${table}", j.Table)...).Replace(string(b))
	return text, os.WriteFile(filepath.Join(j.Dir, name), []byte(text), 0o644)
}
