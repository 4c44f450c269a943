//go:build !mutant_no_fence

package pgstore

// fenced: a claim is renewed and completed under the window's fence only, its
// third argument, so that a host that lost its lease cannot change the window.
const fenced = "fence = $3"
