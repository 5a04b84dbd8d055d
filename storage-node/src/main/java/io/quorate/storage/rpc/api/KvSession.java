package io.quorate.storage.rpc.api;

import io.quorate.proto.auth.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.catalog.KeyRouter;
import io.quorate.storage.rpc.GrpcFailure;
import io.quorate.storage.rpc.InboundCall;
import io.quorate.storage.rpc.Leaders;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An authenticated caller, and the catalog as of the start of the call.
 *
 * @param callerNow for streams: returns the caller with its current permissions; throws when the
 *     token is no longer valid
 */
record KvSession(
    Principal caller, KeyRouter routing, Leaders leaders, Supplier<Principal> callerNow) {

  int tenantId() {
    return caller.tenantId();
  }

  KeyRouter.Route route(byte[] key) {
    return routing.route(caller.tenantId(), key);
  }

  String groupOf(int shard) {
    return routing.route(caller.tenantId(), shards -> shard).groupId();
  }

  /**
   * Encodes an operation, with the request id for deduplication if there is one.
   *
   * @param requestId empty for none
   * @param part distinguishes the writes of one request
   * @throws QuorateException INVALID_ARGUMENT for an invalid request id
   */
  byte[] signed(Operation operation, String requestId, long part) {
    if (requestId.isEmpty()) {
      return KvMessages.encode(operation);
    }
    RequestId.requireKey(requestId, "request_id");
    RequestId id = RequestId.of(tenantId(), requestId, part);
    return KvMessages.encode(Operation.Idempotent.of(id, operation));
  }

  /** Runs a single write, and completes the call with its result. */
  <R> void write(
      Operation operation,
      String requestId,
      InboundCall<?, R> call,
      Function<Outcome, R> response) {
    String groupId = groupOf(operation.shard());
    byte[] bytes = signed(operation, requestId, 0);
    leaders.require(groupId, false).write(List.of(bytes), answer(groupId, call, response));
  }

  /** Runs a single read, and completes the call with its result. */
  <R> void read(
      String groupId,
      ReadOperation operation,
      boolean stale,
      InboundCall<?, R> call,
      Function<ReadResult, R> response) {
    ReadFrames.Request request = new ReadFrames.Request(groupId, stale, List.of(operation));
    leaders.require(groupId, stale).read(request, answer(groupId, call, response));
  }

  private <T, R> Consumer<Reply<T>> answer(
      String groupId, InboundCall<?, R> call, Function<T, R> response) {
    return reply -> {
      try {
        call.reply(response.apply(leaders.result(groupId, reply)));
      } catch (GrpcFailure | QuorateException e) {
        call.fail(leaders.failure(groupId, e));
      }
    };
  }
}
