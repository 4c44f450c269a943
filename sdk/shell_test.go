package sdk_test

import (
	"os/exec"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/twg-io/twg/sdk"
)

func TestAShellReadsQuotedTextBack(t *testing.T) {
	for _, text := range []string{
		"orders/0", "", "it's $a `b` \"c\" *", `a\nb`, "日本語.log/0", "日本\u3000語.log/0",
		"-a\x1b[31m1\nb\r\t'\\c%s!$(x)/0", "\xff\u202e\u009b7/0",
	} {
		word := sdk.ShellQuote(text)
		if !utf8.ValidString(word) || strings.ContainsFunc(word, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Errorf("%q cannot be copied from a terminal", word)
		}
		got, err := exec.CommandContext(t.Context(), "sh", "-c", "printf '<%s>' "+word).Output()
		if want := "<" + text + ">"; err != nil || string(got) != want {
			t.Errorf("sh reads %s as %q (%v), want %q", word, got, err, want)
		}
	}
}

func TestPlainWordsAreNotQuoted(t *testing.T) {
	const word = "--stream=orders.v1/0"
	if got := sdk.ShellQuote(word); got != word {
		t.Errorf("got %s, want %s", got, word)
	}
}
