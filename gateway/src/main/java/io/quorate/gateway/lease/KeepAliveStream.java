package io.quorate.gateway.lease;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcReply;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.grpc.server.GrpcServerRequest;

/**
 * One stream of keep-alives for many leases of one caller. Renewals run concurrently, and responses
 * keep their order. Backpressure: the stream is paused while too many are in flight. On its event
 * loop only.
 */
final class KeepAliveStream {
  private static final int MAX_IN_FLIGHT = 256;

  private final GrpcServerRequest<LeaseKeepAliveRequest, LeaseKeepAliveResponse> request;
  private final GrpcReply<LeaseKeepAliveRequest, LeaseKeepAliveResponse> reply;
  private final LeaseOperations leases;
  private final DataPlane plane;
  private int inFlight;

  /** Completes when all responses so far are sent, and at most one is still buffered. */
  private Future<Void> responded = Future.succeededFuture();

  KeepAliveStream(
      LeaseOperations leases,
      DataPlane plane,
      GrpcServerRequest<LeaseKeepAliveRequest, LeaseKeepAliveResponse> request) {
    this.leases = leases;
    this.plane = plane;
    this.request = request;
    this.reply = new GrpcReply<>(request);
  }

  void open() {
    try {
      var unused = plane.require(request, Permission.DATA_WRITE);
    } catch (QuorateException e) {
      reply.fail(e);
      return;
    }
    request.handler(message -> take(message.getId()));
    request.endHandler(ignored -> responded.onComplete(all -> reply.end()));
  }

  private void take(long leaseId) {
    if (reply.over()) {
      return;
    }
    if (++inFlight == MAX_IN_FLIGHT) {
      request.pause();
    }
    Future<Long> ttlMs = Future.succeededFuture(leaseId).compose(this::renew);
    responded =
        responded
            .compose(before -> ttlMs.transform(ended -> reply.write(message(leaseId, ended))))
            .onComplete(
                taken -> {
                  if (inFlight-- == MAX_IN_FLIGHT) {
                    request.resume();
                  }
                });
  }

  /** Renews a lease, and returns its TTL in milliseconds. */
  private Future<Long> renew(long leaseId) {
    // The stream may outlive its token: a caller that has lost the permission renews nothing.
    Principal caller = plane.require(request, Permission.DATA_WRITE);
    plane.rateLimit().more(caller.tenantId(), 1);
    long deadline = plane.deadline();
    return leases
        .requireRights(caller, GrpcLeases.checked(leaseId), deadline)
        .compose(may -> leases.keepAlive(caller.tenantId(), leaseId, deadline));
  }

  private static LeaseKeepAliveResponse message(long leaseId, AsyncResult<Long> ttlMs) {
    LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder().setId(leaseId);
    return ttlMs.succeeded()
        ? response.setTtlMs(ttlMs.result()).build()
        : response.setError(Records.message(Problems.errorOf(ttlMs.cause()))).build();
  }
}
