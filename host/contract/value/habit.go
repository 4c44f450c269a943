package value

const (
	// A shape is learned after minPatience records, and each further one after twice as
	// many as the last, so that a topic without a habit pays little for the tries.
	minPatience, maxPatience = 4, 1024
	// A shape earns 1 with each record that has it and loses missCost with any other.
	missCost, maxCredit = 2, 32
	// A larger record is not copied for its shape.
	maxShapeBytes = 64 << 10
)

// habit is what a tree expects of the next record.
type habit struct {
	shape            *shape // nil: nothing
	credit           int
	waited, patience int
	serial           int32
}

// record is JSON for a tree that is empty, and gets one record after another.
func (t *Tree) record(b []byte) error {
	h := &t.habit
	if h.shape != nil {
		if t.follow(h.shape, b) {
			h.credit = min(h.credit+1, maxCredit)
			return nil
		}
		if h.credit -= missCost; h.credit < 0 {
			h.shape = nil
		}
	}
	err := t.JSON(b)
	if err == nil && h.shape == nil && len(b) <= maxShapeBytes {
		h.consider(b)
	}
	return err
}

func (h *habit) consider(b []byte) {
	if h.waited++; h.waited >= max(h.patience, minPatience) {
		h.shape, h.credit = shapeOf(b, &h.serial), missCost
		h.waited, h.patience = 0, min(2*h.waited, maxPatience)
	}
}
