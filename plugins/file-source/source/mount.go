package source

// mount is a kind of file system, as far as that matters for telling files apart.
type mount uint8

const (
	otherMount mount = iota
	fuseMount
	smbMount
)

var mountWarnings = map[mount]string{
	fuseMount: `this is a FUSE mount, whose inode numbers may change, so that files are read again or mistaken for each other; ` +
		`set identity = "name", which reads them again once, or "inode" if ls -i shows the same after a remount`,
	smbMount: `this is an SMB mount, where lines of files that change can be lost, garbled or read again, and open files can block their writer; ` +
		`mount it with nolease and set identity = "name", which reads all files again once, or "inode" if files never change there`,
}

// warnOfMount looks once, when there are files: until then the mount may be missing.
func (s *scanner) warnOfMount() {
	if s.set.Identity != "auto" || s.mountChecked || s.count == 0 {
		return
	}
	s.mountChecked = true
	if warning, ok := mountWarnings[s.mountOf(s.root.dir)]; ok {
		s.log.Warn(warning, "path", s.set.Path)
	}
}
