package disk

// withUnnamedFiles has nothing to offer: there is no O_TMPFILE.
func withUnnamedFiles(l *local) Dir { return l }
