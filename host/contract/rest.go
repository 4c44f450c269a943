package contract

import (
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// dropsTheRest is true of a contract that is only there for records which nobody wants.
func (b *builder) dropsTheRest() bool {
	return b.when == nil && b.spec.Filter == "false" && b.spec.Schema.Message == ""
}

// spare refuses a record that b would drop, if an earlier contract passed it on for want of reading it.
func (cv *Converter) spare(earlier []int, b *builder) (int, *verdict) {
	if len(earlier) == 0 || !b.dropsTheRest() {
		return 0, nil
	}
	for _, i := range earlier {
		if err := cv.builders[i].obstacle(b); err != nil {
			return i, spared(err)
		}
	}
	return 0, nil
}

// obstacle is what kept when from an answer. An unreadable value may well be of
// another kind, so it counts only if the two contracts disagree on framing.
func (b *builder) obstacle(last *builder) error {
	if b.reader.unexpanded != nil && b.when != nil {
		if _, failure := b.match(b.when); failure != nil {
			return b.reader.unexpanded
		}
	}
	err := b.reader.err
	switch key := &b.reader.keyPart; {
	case err == nil && key.of == b.reader.serial && isUnreadableKey(key.err):
		err = key.err
	case err == nil || b.spec.Format != last.spec.Format || b.spec.Schema.FramingInEffect() == last.spec.Schema.FramingInEffect() || last.reader.err != nil:
		return nil
	}
	if answer, _ := b.claim(); answer != cannotTell {
		return nil
	}
	return err
}

func isUnreadableKey(err error) bool {
	return errors.Is(err, errKey) && !errors.Is(err, value.ErrOtherKind)
}

func spared(err error) *verdict {
	return refuse(sdk.RefusedByDecoder, "", fmt.Errorf(`%w. To drop such records, give the last contract when = "true"`, err))
}
