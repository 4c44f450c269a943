package recovery

import "errors"

var (
	errOutOfTime   = errors.New("the window's time is over")
	errStalled     = errors.New("nothing could be done for the window")
	errRefused     = errors.New("the secondary keeps refusing what it is sent")
	errNoAnswer    = errors.New("the secondary does not answer what it was sent, though the window's time is over; the window is left to the next attempt")
	errLeaseLost   = errors.New("the lease was lost: another host works on the window")
	errInterrupted = errors.New("the delivery was interrupted by its caller")
	errNoSession   = errors.New("no session with the secondary")
)
