package source

import (
	"bytes"
	"errors"
	"unicode/utf8"
)

// inspect looks at the beginning of a file for signs that the settings do not fit
// it. What is certain to be misread is an error; a doubt is a warning.
func (p *pass) inspect(tn *turn, head []byte) error {
	if p.set.Encoding == "bytes" || p.layout.charset.Unit > 1 {
		return nil
	}
	onlyCR := !bytes.Contains(head, []byte("\n")) && bytes.Contains(bytes.Trim(head, "\r"), []byte("\r"))
	switch {
	case onlyCR && p.set.Format != "text":
		return errors.New(`its lines end with a carriage return alone; convert them with tr '\r' '\n'`)
	case !tn.first || tn.from > 0:
	case onlyCR:
		p.log.Warn("a file has carriage returns but no newline at its beginning; only a newline ends a record", "file", tn.path)
	case !p.layout.charset.Decodes() && !utf8.Valid(head[:bytes.LastIndexAny(head, "\n ,;")+1]):
		p.log.Warn(`a file is not UTF-8, and its bytes are delivered as they are; set encoding = "windows-1252" or the like to decode it, or "bytes" if that is meant`, "file", tn.path)
	}
	return nil
}
