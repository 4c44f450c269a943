package wire

import "slices"

// featureWritten: the outcome WRITTEN, and the event Flushed.
const featureWritten = "written"

// featureTable: contracts, batches of shape TABLE, and ListRefused.
const featureTable = "table"

// featureRoles: a session's role, Held, and the capabilities windows and answer_time.
const featureRoles = "roles"

// featureBypass: a stream's payloads may travel on a connection of their own.
const featureBypass = "bypass"

// features are what this side can do beyond version 1's base.
func features(bypass bool) []string {
	known := []string{featureWritten, featureTable, featureRoles}
	if bypass {
		known = append(known, featureBypass)
	}
	return known
}

// agreed is the part of what the other side named that this side knows.
func agreed(named, known []string) []string {
	return slices.DeleteFunc(slices.Clone(named), func(f string) bool { return !slices.Contains(known, f) })
}
