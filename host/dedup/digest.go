package dedup

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"hash"
)

// Digest stands for content. Among a billion records, the chance that any two
// share one by accident is below one in 10^11.
type Digest [12]byte

// Hasher makes digests under a random key, so that no producer can craft a collision.
type Hasher struct {
	mac     hash.Hash
	scratch [sha256.Size]byte
}

// NewHasher draws a new key.
func NewHasher() *Hasher { return &Hasher{mac: hmac.New(sha256.New, []byte(rand.Text()))} }

// Sum digests the parts with their lengths.
func (h *Hasher) Sum(parts ...[]byte) Digest {
	h.mac.Reset()
	for _, p := range parts {
		h.mac.Write(binary.AppendUvarint(h.scratch[:0], uint64(len(p))))
		h.mac.Write(p)
	}
	return Digest(h.mac.Sum(h.scratch[:0]))
}
