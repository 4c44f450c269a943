//go:build mutant_cover_before_receipt

package lane

// coverAtSend is a deliberate bug for the simulation to catch: a batch counts as
// held once it is sent.
const coverAtSend = true
