package sample

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

// describe spells out records, and after them the notes; or the error.
func describe(s *Sample, err error) (text string) {
	if err != nil {
		return "error: " + err.Error()
	}
	for _, r := range s.Records {
		text += fmt.Sprintf("%s %s=%s|", r.Where, r.Columns(), r.Value)
	}
	return text + "|" + strings.Join(s.Notes, " ")
}

func TestFiles(t *testing.T) {
	for name, c := range map[string]struct{ text, at, want string }{
		"lines":                     {text: "\ufeff{\"a\":1}\r\n\r\n{\"a\":2}", want: `line 1 ={"a":1}|line 3 ={"a":2}||`},
		"broken first line":         {text: "1}\n{}\n{}\n", want: `line 1 =1}|line 2 ={}|line 3 ={}||`},
		"more than wanted":          {text: "{}\n{}\n{}\n{}\n", want: `line 1 ={}|line 2 ={}|line 3 ={}||`},
		"UTF-16":                    {text: "\xff\xfe{\x00}\x00", want: `line 1 ={}||`},
		"UTF-32":                    {text: "\xff\xfe\x00\x00{\x00\x00\x00}\x00\x00\x00", want: `line 1 ={}||`},
		"array":                     {text: "[\n {\"a\":1},\n {}\n]", want: `line 2 ={"a":1}|line 3 ={}||Each element`},
		"array, last alone":         {text: "[{},\n{}\n]", want: `line 1 ={}|line 2 ={}||Each element`},
		"indented objects":          {text: "{\n}\n{\n}", want: "line 1 ={\n}|line 3 ={\n}||"},
		"document":                  {text: `{"b":[1],"f":[{"id":10000},{"id":2}]}`, want: `line 1 ={"id":10000}|line 1 ={"id":2}||The list at /f `},
		"event with schema":         {text: `{"schema":{"fields":[{"field":"after","type":"struct"}]}}`, want: `line 1 ={"schema":`},
		"named list":                {text: `{"a":{"b":[{}]},"f":[{"id":1}]}`, at: "/a/b", want: `line 1 ={}||`},
		"whole document":            {text: `{"f":[{"id":10000}]}`, at: "/", want: `line 1 ={"f":[{"id":10000}]}||`},
		"no such list":              {text: `{"f":[{}]}`, at: "/g", want: "error: there is no list of records at /g"},
		"broken document":           {text: "[\n{},\n{'a':1},\n]", want: "error: line 3 is not valid JSON"},
		"cut document":              {text: `{"f":[{},`, want: "error: line 1 is not valid JSON"},
		"line end in quotes":        {text: "a,b\r\n1,\"x\ny\"\r\n2,z", want: "line 2 a,b=1,\"x\ny\"|line 4 a,b=2,z||"},
		"decimal commas":            {text: "a;b\n1,5;2,5\n", want: `line 2 a;b=1,5;2,5||file-source needs delimiter = ";"`},
		"title":                     {text: "Sales,,\n\na,b,c\n1,2,3\n,,\n", want: "line 4 a,b,c=1,2,3||Line 3 was taken for the header. file-source needs skip_lines = 2. Rows that are empty"},
		"text after a quote":        {text: "a,b\n\"x\" y,1\n\"z\n\" ,2\n3,4", want: "line 2 a,b=\"x\" y,1|line 3 a,b=\"z\n\" ,2|line 5 a,b=3,4|"},
		"title above sparse rows":   {text: "Report,,,\na,b,c,d\n1,,,\n2,,,\n", want: "line 3 a,b,c,d=1,,,|"},
		"title of two fields":       {text: "Account:,7\na,b,c\n1,x,\n2,y,\n", want: "line 3 a,b,c=1,x,|"},
		"last name is empty":        {text: "id,name,\n1,Ann,x\n2,Bo,y\n", want: "line 2 id,name,=1,Ann,x|line 3 id,name,=2,Bo,y||Line 1 was taken for the header, but its last name is empty"},
		"title, and an empty name":  {text: "Sales,,\nid,name,\n1,Ann,x\n2,Bo,y\n", want: "line 3 id,name,=1,Ann,x|"},
		"padded remark above names": {text: "Exported by,Ann,\nid,name,n\n1,Ann,3\n2,Bo,4\n", want: "line 3 id,name,n=1,Ann,3|"},
		"padded remark above years": {text: "Unit,tonnes,\nland,2023,2024\nChile,3,5\nPeru,4,6\n", want: "line 3 land,2023,2024=Chile,3,5|"},
		"unnamed index":             {text: ",name\nann,Rome\nbo,Oslo\n", want: "line 2 ,name=ann,Rome|"},
		"no header":                 {text: "1,x\n2,y\n", want: "line 2 1,x=2,y||Line 1 was taken for the header, but it has numbers"},
		"Windows-1252":              {text: "a,b\n1,\xe9\n", want: "line 2 a,b=1,é||The file is not UTF-8"},
		"carriage returns":          {text: "a,b\r1,2\r", want: "line 2 a,b=1,2||Lines end"},
		"fenced":                    {text: "```json\n{}\n```", want: "error: the text is wrapped"},
		"prose":                     {text: "one\ntwo\n", want: "error: this looks like neither"},
		"empty":                     {text: "\n", want: "error: there are no records"},
	} {
		if got := describe(FromFile(strings.NewReader(c.text), FileOptions{Records: 3, At: c.at})); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestStringsAreLines(t *testing.T) {
	got := describe(FromFile(strings.NewReader("GET /a, 200\nGET /b, 404\n"), FileOptions{Records: 3, Format: spec.String}))
	if got != "line 1 =GET /a, 200|line 2 =GET /b, 404||" {
		t.Error(got)
	}
}
