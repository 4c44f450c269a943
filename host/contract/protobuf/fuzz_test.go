package protobuf

import (
	"encoding/base64"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/dynamicpb"
)

func FuzzDecode(f *testing.F) {
	var messages []*Message
	for i, c := range values {
		messages = append(messages, message(f, c.head, c.fields))
		f.Add(uint8(i), encode(f, messages[i], c.text))
	}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		if got, err := decode(messages[int(which)%len(messages)], b); err == nil && !json.Valid([]byte(got)) {
			t.Fatal(got)
		}
	})
}

// Google's library settles repeated, merged and replaced fields when it rewrites a message.
func TestDamagedRecordsReadAsTheirRewrittenForm(t *testing.T) {
	const fields, choices = `sint64 a = 1; repeated int64 b = 2; map<int64, M> f = 6; M g = 7; fixed32 h = 8;`, `M c = 3; bytes d = 4; bool e = 5;`
	// Damage inside a replaced member of a oneof goes unseen, so only plain must find all.
	m, plain := message(t, proto3, fields+"oneof o {"+choices+"}"), message(t, proto3, fields+choices)
	var pieces [][]byte
	for _, text := range []string{`a:-5 b:[1,300]`, `c{a:1}`, `c{b:2 e:true}`, `d:"x"`, `e:false h:7`, `f{key:1 value{a:2}}`, `g{c{a:3}}`, `g{d:"y" b:4}`} {
		pieces = append(pieces, encode(t, m, text))
	}
	random, accepted := rand.New(rand.NewPCG(1, 1)), 0
	piece := func() []byte { return pieces[random.IntN(len(pieces))] }
	for range 5000 {
		b := slices.Concat(piece(), piece(), piece(), piece())
		for range random.IntN(3) {
			b[random.IntN(len(b))] = byte(random.IntN(256))
		}
		got, err := decode(m, b)
		want, theirErr := rewritten(m, b)
		if _, plainErr := decode(plain, b); theirErr != nil && plainErr == nil {
			t.Fatalf("%q was accepted: %v", b, theirErr)
		}
		if err == nil && theirErr == nil {
			if accepted++; !sameJSON(got, want) {
				t.Fatalf("%q: %s, want %s", b, got, want)
			}
		}
	}
	if accepted < 2000 {
		t.Errorf("only %d records were compared", accepted)
	}
}

func TestDamagedDescriptorsDoNotPanic(t *testing.T) {
	m := message(t, proto3, `enum E { A = 0; } E a = 1; oneof o { M b = 2; sint32 c = 3; } map<string, E> d = 4;`)
	file := protodesc.ToFileDescriptorProto(m.desc.ParentFile())
	file.SourceCodeInfo = nil
	intact, _ := proto.Marshal(file)
	record, random, compiled := encode(t, m, `b{c:1} d{key:"k"}`), rand.New(rand.NewPCG(1, 1)), 0
	for range 3000 {
		b := slices.Clone(intact)
		b[random.IntN(len(b))] ^= 1 << random.IntN(7)
		f, err := Compile(t.Context(), "m.proto", only(base64.StdEncoding.EncodeToString(b)))
		if err != nil {
			continue
		}
		compiled++
		for _, m := range f.As(f).messages {
			m.Column()
			_, _ = decode(m, record)
		}
	}
	if compiled < 100 {
		t.Errorf("only %d descriptors compiled", compiled)
	}
}

func rewritten(m *Message, b []byte) (string, error) {
	dynamic := dynamicpb.NewMessage(m.desc)
	if err := proto.Unmarshal(b, dynamic); err != nil {
		return "", err
	}
	b, _ = proto.Marshal(dynamic)
	return decode(m, b)
}

func sameJSON(a, b string) bool {
	var x, y any
	return json.Unmarshal([]byte(a), &x) == nil && json.Unmarshal([]byte(b), &y) == nil && reflect.DeepEqual(x, y)
}
