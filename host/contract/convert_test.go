package contract

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

const anyRow = `\{("kind":"a",|"b":1,)?("l":\[(\{"s":("x"|"yy"|1|"u")\},|null,){0,3}\{\}\],)?"id":(0|1|2|"x"|null)(,"z":"u")?\}`

func TestEveryRecordHasOneOutcomeWhateverItsNeighbours(t *testing.T) {
	s := changes("id int32", "l list(struct(s string))?", "z string?")
	s.Filter, s.Placeholder, s.DropOther = "id != 0", "u", false
	const change = `\{"op":"[cudt]","before":` + anyRow + `,"after":` + anyRow + `\}`
	for pattern, set := range map[string]*Set{
		anyRow: kindsOfEvent(),
		change: setOf(s),
		`\{"schema":(null|\{\}),"payload":` + change + `\}`: setOf(s),
	} {
		record := rapid.StringMatching(`([1x] => )?(` + pattern + `|tombstone|.{0,3})`)
		batches := rapid.OneOf(rapid.SliceOfN(record, 1, 30), habitual(record))
		reused := []*Converter{set.NewConverter(Append), set.NewConverter(Upsert)}
		rapid.Check(t, func(t *rapid.T) {
			mode, records := rapid.IntRange(0, 1).Draw(t, "mode"), batches.Draw(t, "records")
			got, counts := outcomes(reused[mode], records...)
			seen := map[Outcome]int{}
			for i, record := range records {
				alone, _ := outcomes(set.NewConverter(Mode(mode)), record)
				outcome := reused[mode].Fates()[i].Outcome
				if seen[outcome]++; got[i] != alone[0] || outcomeOf(got[i]) != outcome {
					t.Fatalf("%s is %s: %q, and alone %q", record, outcome, got[i], alone[0])
				}
			}
			if counts.Of(Clean) != seen[Clean] || counts.Of(Refused) != seen[Refused] || counts.Of(Filtered) != seen[Filtered] {
				t.Fatalf("counted %v, saw %v", counts, seen)
			}
		})
	}
}

var scalars = regexp.MustCompile(`:(\d|null|"[uxy]+")`)

// habitual batches have runs of records that differ only in their scalars, which are
// decoded by their shape, with others among them.
func habitual(record *rapid.Generator[string]) *rapid.Generator[[]string] {
	scalar := rapid.SampledFrom([]string{":0", ":1", ":2", ":null", `:"u"`, `:"x"`})
	return rapid.Custom(func(t *rapid.T) (batch []string) {
		for _, usual := range rapid.SliceOfN(record, 1, 3).Draw(t, "usual") {
			for range 20 {
				if batch = append(batch, scalars.ReplaceAllStringFunc(usual, func(string) string { return scalar.Draw(t, "scalar") })); rapid.IntRange(0, 7).Draw(t, "odd") == 5 {
					batch = append(batch, record.Draw(t, "other"))
				}
			}
		}
		return batch
	})
}

func outcomeOf(text string) Outcome {
	switch {
	case text == "" || strings.Contains(text, " + !"):
		return "none or two"
	case text[0] == '!':
		return Refused
	case strings.HasPrefix(text, "filtered"):
		return Filtered
	}
	return Clean
}

func TestRangesAndTheLimitOfBytes(t *testing.T) {
	cv := setOf(plain("v string; from value")).NewConverter(Append)
	cv.MaxBytes = 1000
	f := frameOf(`"a"`, `"`+strings.Repeat("b", 1000)+`"`, `1`)
	_, _, err := cv.Convert(f, nil)
	if e, ok := errors.AsType[*TooLargeError](err); !ok || e.Row != 1 {
		t.Fatalf("got %v", err)
	}
	typed, counts, err := cv.Convert(f, []sdk.RowRange{{From: 0, To: 1}, {From: 2, To: 3}})
	if err != nil || counts.Of(Clean) != 1 || typed.Refused[0].Row != 2 || !slices.Equal(cv.Fates(), []Fate{{0, Clean}, {0, Refused}}) {
		t.Fatal(typed, counts, err)
	}
}

// slowSchemas is JSON in which text that begins with ? waits for its schema.
type slowSchemas struct{}

func (d slowSchemas) Key(t *value.Tree, b []byte) error { return d.Value(t, b) }

func (slowSchemas) Value(t *value.Tree, b []byte) error {
	if b[0] == '?' {
		return fmt.Errorf("%s: %w", b, value.ErrPending)
	}
	return t.JSON(b)
}

func TestAMissingSchemaRefusesNothing(t *testing.T) {
	for _, when := range []string{"", "key != 0 && value.a != 0"} {
		s := plain("a int32", "id int32; from key")
		s.PrimaryKey, s.When, s.Filter = []string{"id"}, when, "a != 2"
		c := compiled(s, Options{NewDecoder: func(value.Header) value.Decoder { return slowSchemas{} }})
		cv := must(NewSet([]*Contract{c}, spec.Routes{Default: []string{"c"}})).NewConverter(Upsert)
		_, _, err := cv.Convert(frameOf(`1 => {"a":1}`, `1 => ?`, `? => {"a":2}`, `? => tombstone`), nil)
		if e, ok := errors.AsType[*PendingError](err); !ok || e.Row != 1 || strings.Count(e.Error(), "?") != 3 {
			t.Errorf("when %q: %v", when, err)
		}
	}
}
