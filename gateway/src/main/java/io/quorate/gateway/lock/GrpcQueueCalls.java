package io.quorate.gateway.lock;

import static io.quorate.proto.error.QuorateException.invalid;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.data.GrpcReply;
import io.quorate.gateway.data.RequestKey;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import io.vertx.core.Future;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Code shared by the gRPC services for locks and elections. */
record GrpcQueueCalls(Queues queues, QueueName.Kind kind, GrpcMethods methods) {

  /** Binds a blocking acquire method; a cancelled call leaves the queue. */
  <Q extends Message, R extends Message> void claims(
      Method<Q, R> method,
      BiFunction<GrpcCall<R>, Q, AcquireOptions> read,
      Function<Candidate, R> write) {
    methods.streaming(
        method,
        Permission.DATA_WRITE,
        (call, request) -> {
          AcquireOptions options = read.apply(call, request);
          Authorizer.requireTurn(call.caller(), options.name());
          queues
              .claim(call.caller(), options, () -> call.requireStill(Permission.DATA_WRITE))
              .onComplete(claim -> answer(call.reply(), claim, write), call.reply()::fail);
        });
  }

  private static <R extends Message> void answer(
      GrpcReply<R> reply, LockAcquisition claim, Function<Candidate, R> write) {
    reply.whenGone(claim::gone);
    claim
        .future()
        .onComplete(
            place -> {
              if (reply.isOver()) {
                claim.gone();
              } else {
                reply.end(write.apply(place));
              }
            },
            reply::fail);
  }

  /** Validates a request's fields and builds its acquire options. */
  AcquireOptions options(
      GrpcCall<?> call,
      ByteString name,
      ByteString value,
      long leaseId,
      long ttlMs,
      long waitMs,
      boolean keep,
      String requestId) {
    if (leaseId < 0 || waitMs < 0 || waitMs > queues.maxWaitMs()) {
      throw invalid(
          "wait_ms must be at most " + queues.maxWaitMs() + ", and the lease id less than 2^63");
    }
    return new AcquireOptions(
        RequestKey.of(call.caller(), requestId),
        name(name),
        AcquireOptions.addressOf(call.exchange()),
        value.toByteArray(),
        leaseId,
        ttlMs == 0 ? 0 : Lifetime.checkTtl(ttlMs),
        GrpcCall.timeoutMs(call.exchange(), waitMs),
        keep);
  }

  /** Removes a lease's entry from a queue. */
  Future<Void> leave(Principal caller, ByteString name, long leaseId, String requestId) {
    QueueName queue = name(name);
    Authorizer.requireTurn(caller, queue);
    return queues.leave(RequestKey.of(caller, requestId), queue, lease(leaseId));
  }

  /** Reads a page of the queues that the caller may read. */
  Future<QueueListing.Page> list(GrpcCall<?> call, int limit, String pageToken) {
    int checked = GrpcCall.pageLimit(limit, QueueListing.MAX_LIMIT, QueueListing.DEFAULT_LIMIT);
    return new QueueListing(call.plane(), call.caller(), kind, checked, call.deadlineNanos())
        .read(pageToken.isEmpty() ? null : pageToken);
  }

  QueueName name(ByteString name) {
    return new QueueName(kind, name.toByteArray());
  }

  static long lease(long leaseId) {
    if (leaseId < 1) {
      throw invalid("the lease is missing");
    }
    return leaseId;
  }
}
