package charset

import (
	"golang.org/x/text/transform"

	"github.com/twg-io/twg/plugins/file-source/split"
)

// Splitter finds the records that inner would find, and gives their values in
// UTF-8, each good until the next call. Lengths stay those in the file, so reading
// can go on at any position without decoding what lies before.
func (c Charset) Splitter(inner split.Splitter) split.Splitter {
	if !c.Decodes() {
		return inner
	}
	return &splitter{Charset: c, inner: inner, decoder: c.encoding.NewDecoder()}
}

type splitter struct {
	Charset
	inner        split.Splitter
	decoder      transform.Transformer
	units, value []byte
}

// Next looks at twice as much each time: b may hold thousands of records.
func (s *splitter) Next(b []byte) (split.Record, bool) {
	s.units = s.units[:0]
	for from, to := 0, 256; from < len(b); from, to = to, 2*to {
		s.units = s.narrow(s.units, b[from:min(to, len(b))])
		if r, ok := s.inner.Next(s.units); ok {
			return split.Record{Value: s.decode(b[:len(r.Value)*s.Unit]), Len: r.Len * s.Unit, Skip: r.Skip}, true
		}
	}
	return split.Record{}, false
}

func (s *splitter) Last(b []byte) (split.Record, bool) {
	r, ok := s.inner.Last(s.decode(b))
	r.Len = len(b)
	return r, ok
}

// decode cannot fail: what is no character becomes U+FFFD.
func (s *splitter) decode(b []byte) []byte {
	if len(b) == 0 {
		return b // empty, but not null
	}
	s.value, _, _ = transform.Append(s.decoder, s.value[:0], b)
	return s.value
}
