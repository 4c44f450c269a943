package disk

// Volatility says when d's files are lost in spite of every sync. It is empty if
// nothing of the kind is known.
func Volatility(d Dir) string {
	if v, ok := d.(interface{ volatility() string }); ok {
		return v.volatility()
	}
	return ""
}
