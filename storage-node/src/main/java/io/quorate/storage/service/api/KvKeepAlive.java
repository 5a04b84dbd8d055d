package io.quorate.storage.service.api;

import io.quorate.model.access.Authorizer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.rpc.Records;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.List;

/**
 * One {@code Lease/KeepAlive} stream. Requests are handled one at a time, since each costs a log
 * entry and a pipelining caller must not fill a queue. Ends when the caller's token is no longer
 * valid.
 *
 * <p>Runs on its event loop; groups reply on their own threads.
 */
final class KvKeepAlive extends KvStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
  private boolean isInFlight;
  private boolean hasCallerEnded;

  KvKeepAlive(
      KvSession session, GrpcServerRequest<LeaseKeepAliveRequest, LeaseKeepAliveResponse> grpc) {
    super(session, grpc);
  }

  @Override
  public void openStream() {
    grpc.endHandler(_ -> {
      hasCallerEnded = true;
      endIfDone();
    });
    super.openStream();
  }

  @Override
  protected void receive(LeaseKeepAliveRequest message) {
    attempt(() -> start(message));
  }

  @Override
  protected void start(LeaseKeepAliveRequest message) {
    long leaseId = message.getId();
    grpc.pause();
    isInFlight = true;
    Authorizer.requireAllLeases(session.callerNow().get());
    int shard = KvLeases.shardOf(session, leaseId);
    String groupId = session.groupOf(shard);
    Operation keep = new Operation.KeepLease(session.tenantId(), shard, session.epoch(), leaseId);
    session
        .leaders()
        .require(groupId, false)
        .write(
            List.of(session.encode(keep, null)),
            reply -> context.runOnContext(_ -> attempt(() -> respond(leaseId, groupId, reply))));
  }

  private void respond(long leaseId, String groupId, Reply<Outcome> reply) {
    Outcome outcome = session.leaders().result(groupId, reply);
    if (outcome instanceof Outcome.Refused refused && refused.code() == ErrorCode.STALE_EPOCH) {
      retryRerouted(() -> start(LeaseKeepAliveRequest.newBuilder().setId(leaseId).build()));
      return;
    }
    routed();
    LeaseKeepAliveResponse.Builder message = LeaseKeepAliveResponse.newBuilder().setId(leaseId);
    try {
      message.setTtlMs(Refusals.expect(Outcome.Leased.class, outcome).ttlMs());
    } catch (QuorateException e) {
      message.setError(Records.message(e));
    }
    grpc.response().write(message.build());
    isInFlight = false;
    grpc.resume();
    endIfDone();
  }

  private void endIfDone() {
    if (hasCallerEnded && !isInFlight && end()) {
      grpc.response().end();
    }
  }

  /** Fails the stream and drops unread requests; the caller must retry here or elsewhere. */
  @Override
  public void fail(GrpcFailure failure) {
    if (end()) {
      grpc.resume();
      failure.end(grpc.response());
    }
  }
}
