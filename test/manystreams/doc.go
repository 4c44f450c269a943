// Package manystreams tests, with real processes, that secondaries are rebuilt from
// thousands of small streams, and that ended streams leave memory.
package manystreams
