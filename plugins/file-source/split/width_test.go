package split

import (
	"fmt"
	"strings"
	"testing"
)

// The rate must not fall as records get wider.
func BenchmarkCSVWidth(b *testing.B) {
	for _, field := range []string{`12.5,`, `"ab",`, `"a""b",`} {
		for _, fields := range []int{10, 1000, 100_000} {
			record := []byte(strings.Repeat(field, fields) + "\n")
			b.Run(fmt.Sprint(field, fields), func(b *testing.B) {
				b.SetBytes(int64(len(record)))
				for b.Loop() {
					CSV{Delimiter: ','}.Next(record)
				}
			})
		}
	}
}
