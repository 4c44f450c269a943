package plugins

import (
	"context"
	"syscall"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// shutdownMethod is how go-plugin asks a process to end. It is no part of twg.proto.
const shutdownMethod = "/plugin.GRPCController/Shutdown"

// terminateInstead sends SIGTERM to a plugin that does not serve shutdownMethod. Otherwise
// each stop would wait for it in vain, and then kill it.
func (p *Process) terminateInstead(ctx context.Context, method string, req, reply any, conn *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	err := call(ctx, method, req, reply, conn, opts...)
	if method == shutdownMethod && status.Code(err) == codes.Unimplemented {
		return p.child.Load().signal(syscall.SIGTERM)
	}
	return err
}
