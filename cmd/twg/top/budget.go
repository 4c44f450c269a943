package top

import (
	"fmt"
	"strings"

	"github.com/twg-io/twg/host/admin/view"
)

// barColumns is the width of a bar.
const barColumns = 20

// bar shows a part from 0 to 1.
func bar(part float64) string {
	full := int(min(max(part, 0), 1) * barColumns)
	return "[" + strings.Repeat("█", full) + strings.Repeat("·", barColumns-full) + "]"
}

// budget is about what is in force: the bar of a host that warms up, or is under
// pressure, is full before the whole budget is.
func budget(f *view.Flow) string {
	text := fmt.Sprintf("%s %.0f %% of %s", bar(f.Saturation), 100*f.Saturation, size(float64(inForce(f))))
	if inForce(f) < f.BudgetBytes {
		text += " in force · budget " + size(float64(f.BudgetBytes))
	}
	text += " · used " + size(float64(f.Used))
	if f.Granted > 0 {
		text += " · granted " + size(float64(f.Granted))
	}
	if f.Expansion > 0 {
		text += fmt.Sprintf(" · expansion %.1f", f.Expansion)
	}
	if f.WarmUp {
		text += " · warming up"
	}
	return named("budget", text)
}

// inForce is what Saturation is a part of.
func inForce(f *view.Flow) int64 {
	if f.LimitBytes > 0 {
		return f.LimitBytes
	}
	return f.BudgetBytes
}

// memory is that of host and plugins against their limit.
func memory(m view.Memory) []string {
	switch {
	case m.Resident <= 0:
		return nil
	case m.Limit <= 0:
		return []string{"memory " + size(float64(m.Resident)) + " · no limit is known"}
	}
	return []string{"memory " + bar(ratio(m)) + " " + memoryText(m)}
}

func ratio(m view.Memory) float64 { return float64(m.Resident) / float64(m.Limit) }

func memoryText(m view.Memory) string {
	return fmt.Sprintf("%.0f %% of %s", 100*ratio(m), size(float64(m.Limit)))
}

// pressed says what else the machine sees and does.
func pressed(f *view.Flow) []string {
	var parts []string
	if f.Fill >= .01 {
		parts = append(parts, fmt.Sprintf("%.0f %% waits for the sink", 100*f.Fill))
	}
	if f.WriteFailures > 0 {
		parts = append(parts, count(int64(f.WriteFailures))+" writes failed in a row")
	}
	if f.Paused {
		parts = append(parts, "SOURCE PAUSED")
	}
	if f.MemoryIgnored {
		parts = append(parts, "memory counts for nothing: hardly anything is held")
	}
	return parts
}

// machine shows all states with the one that is marked.
func machine(f *view.Flow) string {
	if f.Backpressure == "" {
		return named("machine", "not known")
	}
	var parts []string
	for _, s := range view.BackpressureStates {
		if s == f.Backpressure {
			s = bold.Styled("[" + strings.ToUpper(s) + "]")
		}
		parts = append(parts, s)
	}
	text := strings.Join(append([]string{strings.Join(parts, " ")}, pressed(f)...), " · ") + " · stuck: " + f.Stuck
	if f.SinkBottleneck {
		text += " · " + bad.Styled("the sink is the bottleneck")
	}
	return named("machine", text)
}
