package infer

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

func matches(re *regexp.Regexp) func(value.Value) bool {
	return func(v value.Value) bool { return re.MatchString(v.Text()) }
}

func like(pattern string) func(value.Value) bool { return matches(regexp.MustCompile(pattern)) }

var (
	likeBool      = like(`^(?i:true|false)$`)
	likeUUID      = like(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)
	likeDate      = like(`^\d{4}-\d\d-\d\d$`)
	likeTime      = like(`^\d\d:\d\d:\d\d`)
	likeTimestamp = like(`^\d{4}-\d\d-\d\d[Tt ]\d\d:`)
	likeZoneless  = like(`^\d{4}-\d\d-\d\d[Tt ][\d:.,]+$`)
	likeNamedZone = like(`^\d{4}-\d\d-\d\d[Tt ][\d:.,]+ [A-Z]{2,4}T$`)
	likeDigits    = like(`^\d+$`)
	likePadded    = like(`^0\d+$`)
	likeAnyDate   = like(`^\s*(\d{1,4}[-./]\d{1,2}[-./]\d{2,4}([ T,].*)?|(\d{1,2}[ -])?[A-Za-z]{3,9}[ -](\d{1,2}, )?\d{4})$`)
	likeAnyNumber = like(`^[\s\pZ(+−\p{Sc}-]*[.,]?\p{Nd}[\p{Nd}.．,'’\pZ]*([\s\pZ)%\p{Sc}-]*| \pL{1,3})$`)
)

// trimmed is CSV as columns other than text read it: without spaces around a
// field, and without blank ones.
func trimmed(values []value.Value) (out []value.Value) {
	for _, v := range values {
		switch text := strings.TrimSpace(v.Text()); {
		case !v.Untyped() || text != "" && text == v.Text():
			out = append(out, v)
		case text != "":
			var t value.Tree
			t.Plain([]byte(text))
			out = append(out, t.Root())
		}
	}
	return out
}

func proposeForText(name string, values []value.Value) []choice {
	return append(spelledTypes(name, values), plain(sdk.TypeString, whyText(name, values)))
}

func spelledTypes(name string, values []value.Value) []choice {
	switch untyped := all(values, value.Value.Untyped); {
	case areVersions(name, values):
		return nil
	case all(values, isNumber) && !slices.ContainsFunc(values, likeCode) && !codeName.MatchString(name) && (untyped || moneyName.MatchString(name)):
		return proposeForNumbers(name, values)
	case untyped && floatsWithNaN(values):
		return []choice{withNaN}
	case untyped && all(values, likeBool):
		return []choice{plain(sdk.TypeBool, "")}
	case all(values, likeUUID):
		return []choice{plain(sdk.TypeUUID, "")}
	case all(values, likeDate):
		return []choice{plain(sdk.TypeDate, "")}
	case all(values, likeTime):
		return []choice{plain(sdk.TypeTime, "")}
	case all(values, likeZoneless):
		return timestamps(true, "", `Written without a zone. If you know it, write type = "timestamp" and, say, zone = "UTC".`)
	case all(values, likeTimestamp) && !slices.ContainsFunc(values, likeZoneless):
		return timestamps(false, "", "")
	}
	return nil
}

// whyText explains text that looks like something else.
func whyText(name string, values []value.Value) string {
	mostly := func(is func(value.Value) bool) bool { return 2*count(values, is) > len(values) }
	switch i := slices.IndexFunc(values, likePadded); {
	case i >= 0 && all(values, likeDigits):
		return fmt.Sprintf("Text, because a number would lose the leading zero of %.40q.", values[i].Text())
	case mostly(spellsObject):
		return "Holds JSON. If the contract names it in nested_json, columns can point into it."
	case areVersions(name, values):
		return "Text, because as numbers the versions 1.10 and 1.1 would be the same."
	case all(values, isNumber) && codeName.MatchString(name):
		return "Text, because such codes can begin with a zero."
	case all(values, isNumber) && !values[0].Untyped():
		return "Numbers in quotes, kept as text. A numeric type would take them too."
	case all(values, isNumber) && slices.ContainsFunc(values, likeCode):
		return "Text, because digits around an E may be a code. A numeric type would read an exponent."
	case all(values, isNumber):
		return "Text, because no numeric type holds all of these numbers exactly."
	case all(values, likeTimestamp) && slices.ContainsFunc(values, likeZoneless) && !all(values, likeZoneless):
		return `Only some have a zone. Write type = "timestamp", and that of the others as zone.`
	case fitTruncated(sdk.Type{Kind: sdk.TypeTimestamp, Unit: sdk.Microseconds}, values) && all(values, likeTimestamp), fitTruncated(sdk.Type{Kind: sdk.TypeTime}, values) && all(values, likeTime):
		return "Text, to keep all digits. A timestamp or time takes these with truncate = true."
	case all(values, likeTimestamp) && slices.ContainsFunc(values, likeNamedZone):
		return "Text, because a zone's abbreviation can have several meanings. For a timestamp, have it written in UTC or with an offset."
	case mostly(likeAnyDate):
		return fmt.Sprintf("Text, because not all are valid ISO 8601 dates of one form, such as %.40q. Day and month are not guessed.", oddOne(values, likeISO))
	case mostly(isNumber) && values[0].Untyped() || mostly(likeAnyNumber) && !mostly(likeAddress) && !keyName.MatchString(name):
		return fmt.Sprintf("Text, because %.40q is not a plain number like -1234.5.", oddOne(values, isNumber))
	}
	return ""
}

func fitTruncated(t sdk.Type, values []value.Value) bool {
	c := spec.Column{Column: sdk.Column{Type: t}, Zone: "UTC", Truncate: true}
	return all(values, func(v value.Value) bool { return contract.Accepts(c, v) })
}

func areVersions(name string, values []value.Value) bool {
	return versionName.MatchString(name) && all(values, isNumber) && !all(values, isInteger)
}

var likeCode = like(`^\d+[eE]\d+$`)

var likeAddress = like(`^\d+(\.\d+){3}$`)

func likeISO(v value.Value) bool { return likeDate(v) || likeTimestamp(v) }

func oddOne(values []value.Value, usual func(value.Value) bool) string {
	return values[max(0, slices.IndexFunc(values, func(v value.Value) bool { return !usual(v) }))].Text()
}
