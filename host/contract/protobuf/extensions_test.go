package protobuf

import "testing"

const extensible = proto2 + `package p; message M { optional int32 id = 1; extensions 2 to 9; }`

func TestExtensionsAreFields(t *testing.T) {
	const plain = `extend M { optional sint32 delay = 2; }`
	for name, c := range map[string]struct{ writer, reader, want string }{
		"declared":          {plain, plain, `{"id":1,"delay":-3}`},
		"within a type":     {`message In {` + plain + `}`, "", `{"id":1,"In_delay":-3}`},
		"a field's name":    {`extend M { optional sint32 id = 2; }`, "", `{"id":1,"2":[5]}`},
		"one name, twice":   {`message In {` + plain + `} extend M { optional bool In_delay = 3; }`, "", `{"id":1,"2":[5]}`},
		"only the reader's": {"", `extend M { optional sint32 delay = 2 [default = 7]; }`, `{"id":1,"delay":-3}`},
		"renamed":           {plain, `extend M { optional sint32 late = 2; repeated bool more = 3; }`, `{"id":1,"late":-3,"more":[]}`},
	} {
		writer, reader := compile(t, extensible+c.writer), compile(t, extensible+c.reader)
		writer.As(reader) // each decoder adapts the same file
		m := writer.As(reader).messages["p.M"]
		if got, err := decode(m, []byte("\x08\x01\x10\x05")); got != c.want {
			t.Errorf("%s: %s, %v", name, got, err)
		}
	}
}

func TestAFileMayOnlyExtendWhatItImports(t *testing.T) {
	files := map[string]string{"feed": extensible, "all": proto2 + `import "agency";`,
		"agency": proto2 + `import "feed"; extend p.M { optional string track = 2; }`}
	f, err := Compile(t.Context(), "all", func(name string) (string, error) {
		if text, ok := files[name]; ok {
			return text, nil
		}
		return only("")(name)
	})
	if err != nil {
		t.Fatal(err)
	}
	if m, err := f.Select("p.M"); err != nil || m.Column().Type.String() != "struct(id int32, track string)" {
		t.Error(m, err)
	}
}
