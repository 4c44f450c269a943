package content

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"slices"

	"github.com/zeebo/xxh3"
)

const (
	// beginning is how many of a file's first bytes are looked at.
	beginning = 4 << 10
	// witnessBytes and tokenVersion are part of what sinks store.
	witnessBytes = 1 << 10
	tokenVersion = 1
	// A sealed token has Witness.Seal as well, a long one Witness.All.
	shortToken, sealedToken, longToken = 17, 25, 29
)

// Witness is a hash of the bytes before an offset of a file. A file that is only
// appended to keeps them; one that was cut and filled again does not. The zero
// Witness fits every file.
type Witness struct {
	End int64
	sum uint64
	// All is of all bytes before End, or zero.
	All Sum
	// Seal is set if all of an archive was read. It is not stored beside All.
	Seal Seal
	// Stored means that it comes from a Token.
	Stored bool
}

// Token is the stored form.
func (w Witness) Token() []byte {
	be := binary.BigEndian
	token := be.AppendUint64(be.AppendUint64([]byte{tokenVersion}, uint64(w.End)), w.sum)
	switch {
	case w.All.Len > 0:
		return be.AppendUint32(be.AppendUint64(token, uint64(w.All.Checked)), w.All.crc)
	case w.Seal != 0:
		return be.AppendUint64(token, uint64(w.Seal))
	}
	return token
}

// ParseWitness reads a Token. Anything else is the zero Witness.
func ParseWitness(token []byte) Witness {
	if !slices.Contains([]int{shortToken, sealedToken, longToken}, len(token)) || token[0] != tokenVersion || token[1] != 0 {
		return Witness{}
	}
	be := binary.BigEndian
	w := Witness{End: int64(be.Uint64(token[1:])), sum: be.Uint64(token[9:]), Stored: true}
	switch rest := token[shortToken:]; len(token) {
	case sealedToken:
		w.Seal = Seal(be.Uint64(rest))
	case longToken:
		w.All = Sum{Len: w.End, Checked: int64(be.Uint64(rest)), crc: be.Uint32(rest[8:])}
	}
	return w
}

// Witness stands for the content below a position. For a compressed file, whose
// positions are no offsets, it is taken at the end of the file.
func (r *Reader) Witness(position int64) (Witness, error) {
	if r.Compressed() {
		return r.end, nil
	}
	return r.witnessAt(position)
}

func (r *Reader) witnessAt(end int64) (Witness, error) {
	b, err := r.readAt(max(end-witnessBytes, 0), min(end, witnessBytes))
	return Witness{End: end, sum: xxh3.Hash(b)}, err
}

// Fits reports whether the file still has the bytes that w was taken of.
func (r *Reader) Fits(w Witness) (bool, error) {
	now, err := r.witnessAt(w.End)
	return w.End == 0 || now.sum == w.sum, err
}

// IsCopy reports whether the content, compressed or not, has the bytes that w was
// taken of in a plain file. It moves the position.
func (r *Reader) IsCopy(ctx context.Context, w Witness) bool {
	b := make([]byte, min(w.End, witnessBytes))
	if r.SeekTo(ctx, w.End-int64(len(b))) != nil {
		return false
	}
	_, err := io.ReadFull(r, b)
	return w.End == 0 || err == nil && xxh3.Hash(b) == w.sum
}

// remember notes how the file begins and ends.
func (r *Reader) remember(size int64) (err error) {
	if r.begin, err = r.readAt(0, beginning); err != nil {
		return err
	}
	r.end, err = r.witnessAt(size)
	return err
}

// Rewritten reports whether the file was found to have been cut since it was
// opened: what is read of it now is something else.
func (r *Reader) Rewritten() bool {
	if now, err := r.readAt(0, int64(len(r.begin))); err == nil && !bytes.Equal(now, r.begin) {
		return true
	}
	fits, err := r.Fits(r.end)
	return err == nil && !fits
}

// readAt returns fewer bytes where the file ends.
func (r *Reader) readAt(offset, size int64) ([]byte, error) {
	b := make([]byte, size)
	n, err := r.data.ReadAt(b, offset)
	if err == io.EOF {
		err = nil
	}
	return b[:n], err
}
