//go:build !mutant_no_fsync

package disk

// Default opens a directory as the sink does: a Local one in which, where the
// system allows it, nobody else sees a file before it is linked.
func Default(path string, create bool) (Dir, error) {
	d, err := Local(path, create)
	if err != nil {
		return nil, err
	}
	return withUnnamedFiles(d.(*local)), nil
}
