package main

import (
	"fmt"
	"slices"
	"strings"
)

// mutants are the builds with a known flaw that the harness must find, by sink.
var mutants = map[string][]string{
	"parquet":  {"commit-on-send", "no-fsync", "skip-coverage"},
	"postgres": {"commit-on-send", "commit-on-write", "no-epoch"},
	"zerobus":  {"commit-on-send"},
}

// rawFirstMutants are the ones that the topology raw-first is there to find.
var rawFirstMutants = []string{"no-fence", "cover-before-receipt", "no-live-floor"}

// mutantKills is how many kills a mutant gets when none are asked for.
const mutantKills = 24

// Values of -mutant that name no single one.
const (
	everyMutant = "all"
	listMutants = "list"
)

// mutants are those that the run can find.
func (o options) mutants() []string {
	if o.rawFirst() {
		return rawFirstMutants
	}
	return mutants[o.sink]
}

func (o options) checkMutant() error {
	if o.mutant == "" || o.mutant == everyMutant || o.mutant == listMutants {
		return nil
	}
	for name := range strings.SplitSeq(o.mutant, ",") {
		if !slices.Contains(o.mutants(), name) {
			return fmt.Errorf("-mutant %q is none of %s, %s or %s", name, strings.Join(o.mutants(), ", "), everyMutant, listMutants)
		}
	}
	return nil
}

// each returns the options of every run that is asked for: one, or one a mutant.
func (o options) each() []options {
	names := strings.Split(o.mutant, ",")
	if o.mutant == everyMutant {
		names = o.mutants()
	}
	var out []options
	for _, m := range names {
		one := o
		one.mutant = m
		if m == "no-epoch" || m == "no-fence" { // only a host that wakes can show it
			one.sleepers = min(one.sleepers, 4)
		}
		out = append(out, one)
	}
	return out
}
