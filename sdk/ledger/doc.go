// Package ledger holds the rules of an offset and recovery store: coverage by
// lane, epochs, cursors, floors, windows, leases, fences and pruning. It does no
// I/O; the clock and randomness come from an [Env].
//
// The rules are the methods of [Tx]. A sink runs one inside each transaction of
// its target, and stores what it changed together with the rows:
//
//   - A database offers a key/value [Table] and calls [Run].
//   - A log keeps a [State], appends the [Change] of each Tx, and applies it
//     once it is durable.
//
// Either way a commit reads and writes only the streams that it names. [Store]
// turns such transactions into the methods of sdk.RecoveryStore, and [Memory] is
// a complete store for tests. A sink that never gates needs none of this.
package ledger
