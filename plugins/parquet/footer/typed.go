package footer

import "github.com/twg-io/twg/sdk"

// Typed is what a footer of log version 2 adds.
type Typed struct {
	// Tables are new or have more columns now; in a checkpoint, all of them.
	Tables []Table `json:"tables,omitempty"`
	// Files names the folders that get a file from this commit.
	Files []string `json:"files,omitempty"`
	// Newest has the number of the last commit that wrote to each of those folders; in a
	// checkpoint, to all. Older programs leave it out.
	Newest map[string]uint64 `json:"newest,omitempty"`
	// Retries counts the commits so far that retried refused records. It is set in
	// those commits and in checkpoints.
	Retries uint64 `json:"retries,omitempty"`
}

// Table is a folder of files, and every column that they ever had.
type Table struct {
	// Name is the folder's. Empty: the directory itself.
	Name    string       `json:"name"`
	Columns []sdk.Column `json:"columns"`
}
