package value

import "encoding/binary"

// maxGuesses is how many nodes of a record have their names guessed.
const maxGuesses = 256

// guess is the `"name":` that a node had in the last record, if that was plain and
// took at most 16 bytes. Comparing two words is faster than looking for its end.
type guess struct {
	words, masks [2]uint64
	size         int
}

// matches needs 16 bytes.
func (g *guess) matches(b []byte) bool {
	le := binary.LittleEndian
	return le.Uint64(b)&g.masks[0] == g.words[0] && le.Uint64(b[8:])&g.masks[1] == g.words[1] && g.size > 0
}

// memberName reads a name and its colon.
func (sc *scanner) memberName(s string, start int) (string, int) {
	i, c := next(s, start)
	if c != '"' {
		return "", ^i
	}
	name, i := sc.quoted(s, i+1)
	if i < 0 {
		return "", i
	}
	if i, c = next(s, i); c != ':' {
		return "", ^i
	}
	if size := i + 1 - start; size == len(name)+len(`"":`) && size <= 16 && start+16 <= len(s) {
		sc.remember(sc.b[start:], size)
	}
	return name, i + 1
}

func (sc *scanner) remember(b []byte, size int) {
	at, le := len(sc.nodes), binary.LittleEndian
	if at >= maxGuesses {
		return
	}
	for len(sc.guesses) <= at {
		sc.guesses = append(sc.guesses, guess{})
	}
	masks := [2]uint64{1<<(8*size) - 1, 1<<(8*max(size-8, 0)) - 1}
	sc.guesses[at] = guess{[2]uint64{le.Uint64(b) & masks[0], le.Uint64(b[8:]) & masks[1]}, masks, size}
}
