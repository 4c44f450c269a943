// Package sinkkit has the parts of a sink that do not depend on its target.
//
// Pick the session that fits:
//
//   - [Batcher] joins batches into transactions, for one connection or several.
//   - [Deferred] answers at once and makes rows durable later (DurableFlush).
//   - [Shell] and [Timer] are for a sink that fills files (HoldsUntilClose).
//
// [Split] checks a batch and cuts it by span, [Part.Take] drops what the target
// holds already, [Sessions] ends one session before the next begins, and [Framer]
// turns stored rows back into batches.
package sinkkit
