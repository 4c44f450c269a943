package disk

// Caveat goes before a report of missing or stray files. It is empty unless d is on a
// mount that may keep its locks to itself, and show names as they were a while ago.
func Caveat(d Dir) string {
	if r, ok := d.(interface{ Remote() bool }); !ok || !r.Remote() {
		return ""
	}
	return "this is a FUSE or network mount. If another host writes to the directory, that is the likely cause, since mounts may share no locks and show outdated files: " +
		"move nothing, and give each host its own dir. Act on the following only if it recurs with one host and a fresh mount: "
}
