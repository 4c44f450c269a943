package config

import (
	"slices"
	"strings"
)

// Hide replaces every secret in text.
func (s *Secrets) Hide(text string) string {
	if s == nil {
		return text
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var found []maskable
	for _, secret := range s.texts {
		for _, at := range occurrences(text, secret) {
			if !s.isPlain(text, at) {
				found = append(found, at)
			}
		}
	}
	return replace(text, found)
}

// isPlain reports whether what looks like a value of env() or file() is part of
// something that the file spells out, as a topic that is named after its user.
func (s *Secrets) isPlain(text string, at maskable) bool {
	value := text[at.from:at.to]
	if slices.ContainsFunc(s.certain, func(c string) bool { return strings.Contains(c, value) }) {
		return false
	}
	for _, plain := range s.plain {
		for _, in := range occurrences(plain, value) {
			if in.from <= at.from && strings.HasPrefix(text[at.from-in.from:], plain) {
				return true
			}
		}
	}
	return false
}

func occurrences(text, part string) (out []maskable) {
	for from := 0; ; from++ {
		i := strings.Index(text[from:], part)
		if i < 0 {
			return out
		}
		from += i
		out = append(out, maskable{from, from + len(part)})
	}
}

// replace hides places that overlap as one, so that no end of either is left.
func replace(text string, places []maskable) string {
	slices.SortFunc(places, func(a, b maskable) int { return a.from - b.from })
	var out strings.Builder
	done := 0
	for _, p := range places {
		if p.from >= done {
			out.WriteString(text[done:p.from] + "(hidden)")
		}
		done = max(done, p.to)
	}
	return out.String() + text[done:]
}
