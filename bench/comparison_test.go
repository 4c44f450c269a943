package main

import (
	"bytes"
	"slices"
	"strings"
	"testing"
)

// sampleOf has the rate and all CPU figures.
func sampleOf(rate, cpu float64) sample {
	return sample{rateFigure: rate, cpuFigure: 3 * cpu, hostFigure: cpu, sourceFigure: cpu, sinkFigure: cpu}
}

func TestComparisonSaysWhatIsBeyondTheNoise(t *testing.T) {
	// noise of the pairs, in percent
	noise := []float64{.99, 1.01, 1.005, .995, 1, 1.002, .998, 1.01, .99, 1}
	rounds := func(hostCPU float64) []round {
		var rs []round
		for i, n := range noise {
			r := round{sampleOf(100, 1), sampleOf(100*n, n), sampleOf(100, 1), sampleOf(100*noise[9-i], noise[9-i])}
			r.Tree[hostFigure] *= hostCPU
			rs = append(rs, r)
		}
		return rs
	}
	short := rounds(1)
	short[3].Base = sampleOf(100, 0)
	for _, c := range []struct {
		name   string
		rounds []round
		says   string
	}{
		{"no change", rounds(1), "No difference is beyond the noise."},
		{"a slower host", rounds(1.05), "Beyond the noise: CPU of the host +5."},
		{"a faster host", rounds(.95), "Beyond the noise: CPU of the host -5."},
		{"too few pairs", rounds(2)[:7], "cannot be told: fewer than 8 pairs"},
		{"nothing was measured", short, "cannot be told: a run was too short"},
	} {
		x := comparison{Rounds: c.rounds}
		x.conclude()
		var out bytes.Buffer
		x.write(&out)
		if !strings.Contains(out.String(), c.says) {
			t.Errorf("%s: want %q in\n%s", c.name, c.says, out.String())
		}
		judged := slices.ContainsFunc(x.Differences, func(d difference) bool { return d.Beyond })
		if judged != strings.HasPrefix(c.says, "Beyond") {
			t.Errorf("%s: %+v", c.name, x.Differences)
		}
	}
}

func TestHostRatioIsJudgedAgainstItsBaselineOnly(t *testing.T) {
	for _, c := range []struct {
		base string
		cpu  float64
		says string
	}{
		{hostBaseline, 1.2, "0.60 of the base's CPU (expected: <= 0.65) PASS\n"},
		{hostBaseline, 1.4, "0.70 of the base's CPU (expected: <= 0.65) short\n"},
		{"abcdef0", 1.4, "0.70 of the base's CPU\n"},
	} {
		base := sampleOf(100, 2)
		x := comparison{versions: versions{Base: c.base}, Rounds: []round{{base, sampleOf(100, c.cpu), base, base}}}
		x.conclude()
		var out bytes.Buffer
		x.write(&out)
		if !strings.HasSuffix(out.String(), c.says) {
			t.Errorf("want %q in\n%s", c.says, out.String())
		}
	}
}
