package io.quorate.gateway.lease;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * One stream of keep-alives for many leases of one caller. Renewals run concurrently, and responses
 * keep their order. Backpressure: the stream is paused while too many are in flight. On its event
 * loop only.
 */
final class KeepAliveStream {
  private static final int MAX_IN_FLIGHT = 256;

  private final GrpcCall<LeaseKeepAliveResponse> call;
  private final LeaseOperations leases;
  private final DataPlane plane;
  private int inFlight;

  /** Completes when all responses so far are sent, and at most one is still buffered. */
  private Future<Void> responded = Future.succeededFuture();

  /** Completes when the next request may be read. */
  private Promise<Void> hasRoom = Promise.promise();

  KeepAliveStream(LeaseOperations leases, GrpcCall<LeaseKeepAliveResponse> call) {
    this.leases = leases;
    this.plane = call.plane();
    this.call = call;
  }

  void open() {
    call.reply().onMessages(LeaseKeepAliveRequest.getDefaultInstance(), this::take, this::end);
  }

  private void end() {
    responded.onComplete(all -> call.reply().end());
  }

  private Future<?> take(LeaseKeepAliveRequest request) {
    long leaseId = request.getId();
    if (++inFlight == MAX_IN_FLIGHT) {
      hasRoom = Promise.promise();
    }
    Future<Long> ttlMs = Future.succeededFuture(leaseId).compose(this::renew);
    responded =
        responded
            .compose(
                before -> ttlMs.transform(ended -> call.reply().sendAhead(message(leaseId, ended))))
            .onComplete(taken -> {
              if (inFlight-- == MAX_IN_FLIGHT) {
                hasRoom.complete();
              }
            });
    return inFlight == MAX_IN_FLIGHT ? hasRoom.future() : Future.succeededFuture();
  }

  /** Renews a lease, and returns its TTL in milliseconds. */
  private Future<Long> renew(long leaseId) {
    // The stream may outlive its token: a caller that has lost the permission renews nothing.
    Principal caller = plane.requireOfCall(call.exchange(), Permission.DATA_WRITE);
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
