// Package install tests what "make dist" builds, the way a user gets it: unpacked
// outside the checkout, and run by an ordinary user under a read-only root.
package install
