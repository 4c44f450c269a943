package source

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Settings are the plugin's settings in a pipeline file.
type Settings struct {
	Cluster string `twg:"cluster,required" validate:"min=1" doc:"a name for where the files are, like the machine's; it is part of every stream and record id, so it must never change"`
	Path    string `twg:"path,required" validate:"min=1" doc:"the directory that holds the files, or one file"`
	Pattern string `twg:"pattern" default:"*" validate:"min=1" doc:"which files to read under the directory, like *.log or 2026/**/*.csv.gz; * and ? stop at a slash, ** does not"`
	Topic   string `twg:"topic" doc:"one topic for all files instead of their paths, so that a renamed file remains the same stream"`

	Identity    string `twg:"identity" default:"auto" validate:"oneof=auto|inode|name" doc:"what tells files apart, besides their first line. name: their path, for mounts whose inodes change; auto: inode, with a warning on a FUSE or SMB mount"`
	RotatedDir  string `twg:"rotated_dir" doc:"where rotation moves old logs, like logrotate's olddir: absolute, or relative to each log's directory; * stands for a number or date"`
	RotatedName string `twg:"rotated_name" doc:"how rotations are named, if twg does not know: {stem}.*.log for app.1.log; * stands for a number or date"`

	Format    string `twg:"format" default:"text" validate:"oneof=text|ndjson|csv" doc:"text: each line is a record; ndjson: each line that is not blank; csv: CSV records, which may contain quoted line breaks"`
	Encoding  string `twg:"encoding" default:"utf-8" validate:"oneof=utf-8|utf-16le|utf-16be|windows-1250|windows-1251|windows-1252|iso-8859-1|iso-8859-2|iso-8859-15|bytes" doc:"encoding of files without a byte order mark; values are converted to UTF-8. bytes: leave the content untouched"`
	LineEnd   string `twg:"line_end" default:"auto" validate:"oneof=auto|lf|cr" doc:"lf: only a newline ends a line; cr: so does each carriage return; auto: lf for text, else as a file's first lines suggest"`
	Key       string `twg:"key" doc:"where to find a record's key: in ndjson a field's name or a JSON pointer, in csv a column's name, or its number where there is no header"`
	Delimiter string `twg:"delimiter" default:"," doc:"the csv field separator, one ASCII character"`
	Header    bool   `twg:"header" default:"true" doc:"the first record of a csv file names its columns"`
	SkipLines int    `twg:"skip_lines" default:"0" validate:"min=0,max=1000" doc:"lines to skip above a csv file's header, such as a title"`
	CSVAs     string `twg:"csv_as" default:"raw" validate:"oneof=raw|json" doc:"raw: a record's value is its line as it stands, with the file's first line in the header columns; json: an object of strings"`

	Follow       bool          `twg:"follow" default:"true" doc:"keep reading new lines and files; false: read the existing content once"`
	PollInterval time.Duration `twg:"poll_interval" default:"1s" validate:"min=10ms,max=1h" doc:"how often to scan for new data; stretched up to 20 times if a scan takes over a tenth of the interval"`
	Timestamp    string        `twg:"timestamp" default:"none" validate:"oneof=none|modified" doc:"none: records have no timestamp; modified: the time at which their file was last written to, as found when they are read"`
	Compare      string        `twg:"compare" default:"auto" validate:"oneof=auto|ends|all|time" doc:"how to tell that a file was overwritten. ends: by its first line and the last KiB read; all: by a checksum of all that was read; time: also by its modification time; auto: all for csv, for ndjson that is not followed, and for files known by name"`
	LastLine     string        `twg:"last_line" default:"hold" validate:"oneof=hold|deliver" doc:"a last line without a newline, while following. hold: it waits for its newline; deliver: it is a record once the file has not changed for quiet_after"`
	QuietAfter   time.Duration `twg:"quiet_after" default:"1m" validate:"min=10ms" doc:"how long a file must be unchanged before it counts as finished"`
	OnBadFile    string        `twg:"on_bad_file" default:"fail" validate:"oneof=fail|skip" doc:"what to do with a damaged or unreadable file. fail: halt the pipeline; skip: log an error and ignore the file until it changes"`

	MaxFiles int `twg:"max_files" default:"100000" validate:"min=1,max=10000000" doc:"the pipeline halts if more files than this match"`
	Readers  int `twg:"readers" default:"2" validate:"min=1,max=64" doc:"how many files are read at a time"`
}

// check finds what the schema cannot say.
func (s *Settings) check() sdk.Diagnostics {
	var d sdk.Diagnostics
	if why := badPattern(s.Pattern); why != "" {
		d.Errorf("pattern", "Not a pattern", why)
	}
	if s.Follow && matchesRotated(s.Pattern) {
		d = append(d, sdk.Diagnostic{Severity: sdk.SeverityWarning, Path: []string{"pattern"}, Summary: "Rotated logs would be read again",
			Detail: "The pattern also matches the names that rotation gives a log (.1, .2.gz), and each is read from its beginning. Take the last * away, unless the program itself writes to those names: a rotated log is still read to its end."})
	}
	for _, p := range [][2]string{{"path", s.Path}, {"rotated_dir", s.RotatedDir}} {
		if strings.ContainsRune(p[1], 0) {
			d.Errorf(p[0], "Not a path", "It holds a byte 0.")
		}
	}
	if _, err := parseTemplate(s.RotatedName, s.Pattern); err != nil {
		d.Errorf("rotated_name", "Not a name for rotations", "It cannot be used: "+err.Error()+".")
	}
	if slices.ContainsFunc(strings.Split(s.RotatedDir, "/"), func(name string) bool { return strings.Count(name, "*") > 1 }) {
		d.Errorf("rotated_dir", "Too many stars", "Write one * for the whole date in a directory's name, and */* for two levels.")
	}
	if len(s.Delimiter) != 1 || s.Delimiter[0] >= 0x80 || strings.Contains("\"\r\n", s.Delimiter) {
		d.Errorf("delimiter", "Not a delimiter", "It is one character of ASCII, and neither a quote nor a line end.")
	}
	if s.CSVAs == "json" && !s.Header {
		d.Errorf("csv_as", "No names for the columns", `With header = false there are none. Write csv_as = "raw".`)
	}
	if s.SkipLines > 0 && (s.Format != "csv" || !s.Header) {
		d.Errorf("skip_lines", "No header to skip to", `It counts the lines above a header. Take it away, or write format = "csv" and header = true.`)
	}
	return append(d, s.checkKey()...)
}

func (s *Settings) checkKey() sdk.Diagnostics {
	var d sdk.Diagnostics
	number, err := strconv.Atoi(s.Key)
	switch {
	case s.Key == "":
	case s.Format == "text":
		d.Errorf("key", "Text has no key", `Lines of text have no parts. Take key away, or write format = "ndjson" or "csv".`)
	case s.Format == "csv" && !s.Header && (err != nil || number < 1):
		d.Errorf("key", "Not a column's number", "With header = false columns have numbers, from 1.")
	case s.Format == "ndjson" && badPointer(s.Key):
		d.Errorf("key", "Not a JSON pointer", "After ~ stands 0 (for ~) or 1 (for a slash).")
	}
	return d
}
