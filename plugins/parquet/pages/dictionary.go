package pages

import "strings"

// dictionary numbers the texts of a column in one row group. It is for the names of
// streams, which are few and come in runs.
type dictionary struct {
	indexes   map[string]uint32
	values    []byte // PLAIN
	last      string
	lastIndex uint32
}

func indexIn[T string | []byte](d *dictionary, text T) uint32 {
	if d.indexes == nil || d.last != string(text) {
		d.find(string(text))
	}
	return d.lastIndex
}

// find makes text the last one.
func (d *dictionary) find(text string) {
	if d.indexes == nil {
		d.indexes = map[string]uint32{}
	}
	d.last = strings.Clone(text) // it may point into a batch
	index, known := d.indexes[text]
	if !known {
		index = uint32(len(d.indexes))
		d.indexes[d.last] = index
		d.values = append(le.AppendUint32(d.values, uint32(len(text))), text...)
	}
	d.lastIndex = index
}

// take returns the dictionary's page, and empties it.
func (d *dictionary) take() *page {
	p := &page{isDictionary: true, values: d.values, count: len(d.indexes)}
	*d = dictionary{}
	return p
}
