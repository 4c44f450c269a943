// Package operator tests, with real processes, what an operator does and sees when
// a pipeline stands still: twg skip, twg reset, and the reasons for waiting.
package operator
