package sink

import (
	"path/filepath"
	"time"

	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
)

// Settings are the sink's config block.
type Settings struct {
	Dir          string        `twg:"dir,required" doc:"directory that holds the files; a relative path starts where twg was started" validate:"min=1"`
	Create       bool          `twg:"create" default:"true" doc:"create the directory if it is missing"`
	MaxFileBytes sdk.ByteSize  `twg:"max_file_bytes" default:"128MiB" doc:"a file is sealed at this uncompressed size" validate:"min=1KiB"`
	MaxFileRows  int           `twg:"max_file_rows" default:"500000" doc:"a file is sealed at this number of rows" validate:"min=1"`
	MaxFileAge   time.Duration `twg:"max_file_age" default:"1m" doc:"a file is sealed this long after its first batch" validate:"min=10ms"`
	Compression  string        `twg:"compression" default:"zstd" doc:"zstd, snappy or none" validate:"oneof=zstd|snappy|none"`
	Level        int           `twg:"compression_level" default:"1" doc:"zstd level, from 1 (fastest) to 4 (smallest); other codecs have no levels" validate:"min=1,max=4"`
	RowGroupRows int           `twg:"row_group_rows" default:"100000" doc:"a row group ends at this number of rows, or at 64 MiB of rows" validate:"min=1"`

	MergeAfterFiles int    `twg:"merge_after_files" default:"0" doc:"merge small files after this many new ones; 0: never" validate:"min=0"`
	Mode            string `twg:"mode" doc:"append: write the tables of the pipeline's contracts instead of raw records"`
	Table           string `twg:"table" doc:"with mode, a table's folder in dir; may contain {contract} and {topic}"`

	contracts []sdk.Contract
}

// capabilities are what the sink can do with valid settings.
func (s Settings) capabilities() sdk.Capabilities {
	shape := sdk.ShapeRaw
	if s.typed() {
		shape = sdk.ShapeTable
	}
	return sdk.Capabilities{
		Durable:         true,
		Replayable:      !s.typed(),
		Bulk:            !s.typed(),
		KeepsRefused:    s.typed(),
		ReadsTables:     s.typed() && len(s.contracts) == 1,
		FixedTables:     s.typed() && !s.naming().ByTopic() && len(s.contracts) <= 1, // topics choose among contracts
		OffsetStore:     true,
		OwnCoverage:     true,
		Fencing:         true,
		Idempotent:      true,
		Shapes:          []sdk.Shape{shape},
		HoldsUntilClose: true,
		MaxFileAge:      s.MaxFileAge,
		Targets:         []string{"directory " + s.Dir},

		CanonicalTargets: []string{"directory " + canonical(s.Dir)},
		Memory:           s.memory(),
	}
}

func (s Settings) rawOptions() (rawfile.Options, error) {
	codec, err := pages.NewCodec(s.Compression, s.Level)
	return rawfile.Options{Codec: codec, RowGroupRows: s.RowGroupRows}, err
}

// Configure implements sdk.Plugin.
func (s *Sink) Configure(in sdk.Settings) (sdk.Capabilities, sdk.Diagnostics) {
	var set Settings
	diags := in.Decode(&set)
	if set.typed() {
		set.contracts = in.Contracts()
	}
	if diags = append(diags, set.checkTyped()...); diags.HasErrors() {
		return sdk.Capabilities{}, diags
	}
	set.Dir = filepath.Clean(set.Dir)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.set, s.lanes = &set, s.newLanes(set.Dir)
	return set.capabilities(), diags
}
