package sdk

import (
	"math"
	"time"
)

// AnswerTime is how long a sink that is in order may take to answer a batch.
// twg validate warns if the host would count that as stuck.
type AnswerTime struct {
	// Max may be Unbounded. If it is zero, the host goes by the sink's settings
	// whose names end in "_timeout".
	Max time.Duration
	// Setting names the setting that decides Max, if one does.
	Setting string
}

// Unbounded is the AnswerTime.Max of a sink that may wait without end.
const Unbounded time.Duration = math.MaxInt64
