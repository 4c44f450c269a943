package contract

import "testing"

func expectValues(t *testing.T, scripts map[string]string) {
	t.Helper()
	for column, script := range scripts {
		expect(t, setOf(plain("v "+column+"; from value")), Append, script)
	}
}

func TestTimesAsLists(t *testing.T) {
	expectValues(t, map[string]string{
		"date": `
			[2024,2,29] -> "2024-02-29"
			[2023,2,29] -> ![2023,2,29] is no valid date
			[2024,0,1] -> !no valid date
			[31,12,24] -> !expected date
			[2024,12] -> !expected date
			[2024,12,1.5] -> !expected date
			[2024,12,1,9,30] -> !rounded`,
		"time; unit ms": `
			[9,30] -> "09:30:00"
			[9,30,1,5] -> "09:30:01.005"
			[9,30,1,5000000] -> !unit = "ns"
			[2024,12,31] -> !no valid time
			[9,30,1,5,6] -> !expected time
			[9] -> !expected time
			[] -> !expected time`,
		"timestamp(us,local)": `
			[2024,12,31,9,30] -> "2024-12-31T09:30:00"
			[2024,12,31,9,30,1,5] -> !unit = "ns"`,
		"timestamp":                             `[2024,12,31,9,30] -> !has no time zone`,
		"timestamp; unit ns; zone Europe/Paris": `[2024,12,31,9,30,1,5000] -> "2024-12-31T08:30:01.000005Z"`,
	})
}

func TestExtendedJSON(t *testing.T) {
	expectValues(t, map[string]string{
		"int64": `
			{"$numberLong":"9007199254740993"} -> 9007199254740993
			{"$numberInt":"1"} -> 1
			{"$numberDouble":"1.5"} -> !rounded
			{"$numberLong":"1","more":2} -> !got an object
			{"$other":"1"} -> !got an object
			{"$date":5} -> !expected int64`,
		"float64":      `{"$numberDouble":"-Infinity"} -> "-Infinity"`,
		"decimal(9,2)": `{"$numberDecimal":"1.25E+3"} -> 1250.00`,
		"string": `
			{"$oid":"65a1"} -> "65a1"
			{"$numberLong":"1"} -> !expected string`,
		"timestamp(s)": `
			{"$date":1000} -> "1970-01-01T00:00:01Z"
			{"$date":{"$numberLong":"-1000"}} -> "1969-12-31T23:59:59Z"
			{"$date":"2024-12-31T00:00:00Z"} -> "2024-12-31T00:00:00Z"
			{"$date":{},"$numberLong":"1000"} -> !got an object
			{"$date":1000,"more":2} -> !got an object
			{"$date":null} -> !got an object`,
		"uuid": `
			{"$binary":{"base64":"AAAAAAAAAAAAAAAAAAAAAQ==","subType":"04"}} -> "00000000-0000-0000-0000-000000000001"
			{"$binary":"AAAAAAAAAAAAAAAAAAAAAQ==","$type":"03"} -> !expected uuid`,
		"bytes": `
			{"$binary":"AQI=","$type":"00"} -> "AQI="
			{"$binary":{"base64":"AQI=","subType":"03"}} -> "AQI="
			{"$binary":"AQI=","$type":"06"} -> !got an object`,
		"list(int64)": `[1,{"$numberLong":"2"}] -> [1,2]`,
		"json":        `{"$oid":"65a1"} -> {"$oid":"65a1"}`,
	})
}
