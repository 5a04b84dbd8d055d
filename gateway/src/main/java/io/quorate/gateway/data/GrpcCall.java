package io.quorate.gateway.data;

import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Principal;
import io.vertx.grpc.server.GrpcServerRequest;

/** A gRPC call whose caller is authenticated. */
public record GrpcCall<Q, R>(
    DataPlane plane,
    GrpcServerRequest<Q, R> request,
    GrpcReply<Q, R> reply,
    Principal caller,
    long deadlineNanos) {

  /** Returns the shorter of the client's timeout and the given one. */
  public static long timeoutNanos(GrpcServerRequest<?, ?> request, long timeoutMs) {
    long wanted = request.timeout();
    return (wanted > 0 ? Math.min(wanted, timeoutMs) : timeoutMs) * 1_000_000;
  }

  /** Reauthorizes the caller of a stream, which may outlive its token and permissions. */
  public Principal requireStill(Permission permission) {
    DataPlane.requireUnexpired(caller);
    return plane.require(request, permission);
  }
}
