//go:build !mutant_cover_before_receipt

package lane

// coverAtSend is off: coverage must wait for the receipt, or recovery would skip
// rows that the sink never stored.
const coverAtSend = false
