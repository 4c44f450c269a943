package source

import (
	"os"
	"path/filepath"
	"regexp"
)

// unexpanded matches the suffixes of compressed rotations that twg does not read. They only
// lead to advice, since a log may have one too: example.com.br.
var unexpanded = regexp.MustCompile(`(?i)\.(?:lzo|lzma|lz|br|z|7z|rar|lrz|bz3|sz|snappy|gzip|zstd|bzip2|bz|tgz|tar(?:\.\w+)?)$`)

const compressOtherwise = "have rotations compressed with gzip and named .gz"

// warnOfUnexpanded looks wherever the log's other rotations would be found.
func (s *scanner) warnOfUnexpanded(log string) {
	path := filepath.Clean(behindLink(s.root.join(log)))
	for _, dir := range s.rotationDirs(path, s.listed) {
		if name := s.familyOf(path).unexpandedAmong(s.listed.of(dir)); name != "" && !s.root.matches(filepath.Join(dir, name)) {
			s.advise(compressOtherwise, log, filepath.Join(dir, name))
		}
	}
}

// warnOfUnexpandedSeries is warnOfUnexpanded for the dated logs of a directory.
func (s *scanner) warnOfUnexpandedSeries(dir string, logs []string) {
	series := map[string]string{}
	for _, log := range logs {
		series[seriesOf(log)] = log
	}
	if delete(series, ""); len(series) == 0 {
		return
	}
	for _, e := range s.listed.of(s.root.join(dir)) {
		s.pulse.beat()
		name := filepath.Join(dir, e.Name())
		plain := unexpanded.ReplaceAllString(name, "")
		if log := series[seriesOf(plain)]; log != "" && plain != name && !s.root.matches(s.root.join(name)) {
			s.advise(compressOtherwise, log, name)
		}
	}
}

// unexpandedAmong returns the name of one such rotation, if there is any.
func (f family) unexpandedAmong(entries []os.DirEntry) string {
	for _, e := range f.candidates(entries) {
		plain := unexpanded.ReplaceAllString(e.Name(), "")
		if r, ok := f.member(plain); ok && r.label != "" && plain != e.Name() {
			return e.Name()
		}
	}
	return ""
}
