package infer

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// fewestFields keeps lines of text with one comma, as in 10:00:00,123, from passing for CSV.
const fewestFields = 3

// csvDelimiter says whether the records are CSV. The delimiter is empty if each header is to tell it.
func (r *Result) csvDelimiter(s *sample.Sample) (delimiter string, isCSV bool) {
	if hasHeader(s) {
		return s.Delimiter, true
	}
	if delimiter = s.Delimiter; delimiter == "" {
		delimiter = headlessDelimiter(valuesOf(s))
	}
	if delimiter != "" {
		r.guess("", `Taken for CSV without a header. A column that you rename needs its number, as in from = "/column_1".`)
	}
	return delimiter, delimiter != ""
}

func hasHeader(s *sample.Sample) bool {
	return slices.ContainsFunc(s.Records, func(r sample.Record) bool { return r.Columns() != nil })
}

// headlessDelimiter is the one that cuts all records alike, into the most fields. Lines of text are often
// cut alike too, but seldom so that a number is left by itself.
func headlessDelimiter(records [][]byte) (best string) {
	if len(records) == 0 || slices.ContainsFunc(records, likeJSON) {
		return ""
	}
	most := fewestFields - 1
	for _, d := range []string{",", ";", "\t", "|"} {
		if n := width(records[0], d); n > most && all(records, func(r []byte) bool { return width(r, d) == n }) && hasNumber(records, d) {
			best, most = d, n
		}
	}
	return best
}

func width(record []byte, delimiter string) int {
	fields, _ := value.CutRecord(string(record), delimiter)
	return len(fields)
}

var bareNumber = regexp.MustCompile(`^-?\d+([.,]\d+)?$`)

func hasNumber(records [][]byte, delimiter string) bool {
	return slices.ContainsFunc(records, func(r []byte) bool {
		fields, _ := value.CutRecord(string(r), delimiter)
		return slices.ContainsFunc(fields, bareNumber.MatchString)
	})
}

func likeJSON(record []byte) bool {
	return strings.HasPrefix(strings.TrimSpace(string(record)), "{") || json.Valid(record)
}

// adviceOn says how to go on from a sample of which nothing could be decoded.
func (r *Result) adviceOn(s *sample.Sample) string {
	switch values := valuesOf(s); {
	case r.Contract.Format == spec.CSV && hasHeader(s):
		return ". If the first line is a record, infer from a pipeline whose source has header = false"
	case r.Contract.Format == spec.JSON && len(values) > 0 && !slices.ContainsFunc(values, likeJSON):
		return `. If these are lines of text, write a contract with format = "string" and a column from = "value"`
	}
	return ""
}

func valuesOf(s *sample.Sample) [][]byte {
	return partsOf(s, func(r sample.Record) []byte { return r.Value })
}
