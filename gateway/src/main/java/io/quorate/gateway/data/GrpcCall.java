package io.quorate.gateway.data;

import com.google.protobuf.Message;
import io.quorate.gateway.grpc.GrpcTimeout;
import io.quorate.gateway.http.Exchange;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;

/** A gRPC call whose caller is authenticated. */
public record GrpcCall<R extends Message>(
    DataPlane plane, Exchange exchange, GrpcReply<R> reply, Principal caller, long deadlineNanos) {

  /** Returns the client's timeout, or 0 if it has set none. */
  public static long timeoutMs(Exchange exchange) {
    return GrpcTimeout.nanos(exchange.request(), 0) / 1_000_000;
  }

  /** Returns the shorter of the client's timeout and the given one. */
  public static long timeoutMs(Exchange exchange, long maxMs) {
    long wantedMs = timeoutMs(exchange);
    return wantedMs > 0 ? Math.min(wantedMs, maxMs) : maxMs;
  }

  /** Validates the field {@code limit} of a listing, in which 0 stands for the default. */
  public static int pageLimit(int limit, int max, int defaultLimit) {
    if (limit < 0 || limit > max) {
      throw QuorateException.invalidField("limit", "must be from 1 to " + max);
    }
    return limit == 0 ? defaultLimit : limit;
  }

  /** Reauthorizes the caller of a stream, which may outlive its token and permissions. */
  public Principal requireStill(Permission permission) {
    DataPlane.requireUnexpired(caller);
    return plane.requireOfCall(exchange, permission);
  }
}
