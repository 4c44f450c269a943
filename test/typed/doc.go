// Package typed runs the typed examples as they stand, with twg's programs,
// PostgreSQL and a broker, on records that Python's libraries have encoded.
package typed
