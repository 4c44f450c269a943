// Package released holds today's twg against those that people have: what was
// written against a release keeps working, and what it stored opens whole.
// docs/internals/testing.md tells more. It is a test only.
package released
