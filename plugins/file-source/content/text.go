package content

import "io"

// Text expands what has no file of its own or no name to go by, and refuses what is known to hold no lines.
func Text(data io.ReaderAt, size int64) (io.ReadCloser, error) {
	r := &Reader{data: data}
	if err := r.start("", size); err != nil {
		return nil, err
	}
	if err := r.refuseAllButText(); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

func (r *Reader) refuseAllButText() error {
	head, err := r.Head()
	if err != nil || !r.Compressed() {
		return err
	}
	if err := refuseNested(head); err != nil {
		return err
	}
	return r.rewind()
}
