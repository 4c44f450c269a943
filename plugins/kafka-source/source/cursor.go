package source

import (
	"encoding/json"
	"errors"
	"fmt"
)

// past is what a cursor says about the records below it.
type past struct {
	epochs    history
	landmarks landmarks
}

func (p past) below(position int64) past {
	epochs := p.epochs.below(position)
	return past{epochs, p.landmarks.within(epochs, position)}
}

// token is a past as it stands in a cursor, as JSON.
type token struct {
	Version   int        `json:"twg"`
	Epochs    [][2]int64 `json:"epochs"`              // epoch, first position
	Landmarks [][2]int64 `json:"landmarks,omitempty"` // position, timestamp
}

func (p past) token() []byte {
	t := token{Version: 1}
	for _, e := range p.epochs {
		t.Epochs = append(t.Epochs, [2]int64{int64(e.epoch), e.from})
	}
	for _, m := range p.landmarks {
		t.Landmarks = append(t.Landmarks, [2]int64{m.position, m.timestampMS})
	}
	b, err := json.Marshal(t)
	if err != nil {
		panic(err) // numbers always marshal
	}
	return b
}

// parsePast reads what token has written.
func parsePast(b []byte) (p past, err error) {
	var t token
	if err := json.Unmarshal(b, &t); err != nil {
		return p, fmt.Errorf("read cursor: %w", err)
	}
	if t.Version != 1 {
		return p, fmt.Errorf("read cursor: version %d is not known", t.Version)
	}
	for _, m := range t.Landmarks {
		p.landmarks = p.landmarks.with(landmark{m[0], m[1]})
	}
	p.epochs, err = t.history()
	return p, err
}

func (t token) history() (h history, _ error) {
	for _, e := range t.Epochs {
		epoch, from := int32(e[0]), e[1]
		if int64(epoch) != e[0] || epoch <= h.last() || from < 0 || len(h) > 0 && from <= h[len(h)-1].from || len(h) == maxHistory {
			return nil, errors.New("read cursor: its epochs do not ascend")
		}
		h = append(h, epochFrom{epoch, from})
	}
	return h, nil
}
