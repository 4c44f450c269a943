package config

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// minSecret is the shortest text that is hidden: hiding every "a" would tell
// more than it hides.
const minSecret = 4

// Secrets knows texts that no output may hold. It may be used from several
// goroutines.
type Secrets struct {
	mu       sync.Mutex
	texts    []string
	revealed []string
	// certain are the values that are known to be secret, and not only taken for
	// it because they come from env() or file().
	certain []string
	// plain is what the file spells out in settings that are not sensitive.
	plain []string
}

// add remembers a value that is known to be secret.
func (s *Secrets) add(value string) {
	s.addImported(value)
	s.keep(&s.certain, value)
}

func (s *Secrets) addPlain(value string) { s.keep(&s.plain, value) }

func (s *Secrets) keep(list *[]string, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(value) >= minSecret {
		*list = append(*list, value)
	}
}

// addImported remembers a value that may be secret and, since errors often quote
// one line, each of its lines.
func (s *Secrets) addImported(value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for line := range strings.Lines(value) {
		line = strings.TrimSpace(line)
		if len(line) < minSecret || slices.Contains(s.revealed, line) {
			continue
		}
		for _, text := range spellings(line) {
			if !slices.Contains(s.texts, text) {
				s.texts = append(s.texts, text)
			}
		}
	}
}

// reveal stops hiding a value that the file's author declared safe to show.
func (s *Secrets) reveal(value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for line := range strings.Lines(value) {
		line = strings.TrimSpace(line)
		s.revealed = append(s.revealed, line)
		known := spellings(line)
		s.texts = slices.DeleteFunc(s.texts, func(t string) bool { return slices.Contains(known, t) })
	}
}

// spellings returns the forms a text can take in output: verbatim or as a socket's
// path, and Go- or JSON-quoted up to twice (by an error, then by the log).
func spellings(text string) []string {
	out := []string{text}
	if path, ok := strings.CutPrefix(text, "unix:"); ok && len(path) >= minSecret {
		out = append(out, path)
	}
	for range 2 {
		for _, t := range slices.Clone(out) {
			for _, q := range []string{strconv.Quote(t), strconv.QuoteToASCII(t), quoteJSON(t)} {
				if q = q[1 : len(q)-1]; !slices.Contains(out, q) {
					out = append(out, q)
				}
			}
		}
	}
	return out
}

func quoteJSON(text string) string {
	quoted, _ := json.Marshal(text) // a string always can be
	return string(quoted)
}
