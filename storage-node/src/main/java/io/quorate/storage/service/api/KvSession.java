package io.quorate.storage.service.api;

import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.model.kv.KeyMessages;
import io.quorate.model.kv.KeyOperation;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.ReadRoutes;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.data.group.WaitingCalls;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller, and the catalog as of the start of the call.
 *
 * @param callerNow for streams: returns the caller with its current permissions; throws when the
 *     token is no longer valid
 * @param memory is charged for the results of the call's reads
 * @param rerouted returns this session with the current catalog, for a stream that outlives a move
 */
record KvSession(
    Principal caller,
    RoutingTable routing,
    Leaders leaders,
    Supplier<Principal> callerNow,
    CallMemory memory,
    Supplier<KvSession> rerouted) {

  int tenantId() {
    return caller.tenantId();
  }

  /** The caller's routes. A suspended tenant has them too: its groups reject its requests. */
  TenantRoute tenant() {
    TenantRoute tenant = routing.find(tenantId());
    if (tenant == null) {
      throw ErrorCode.PERMISSION_DENIED.error("this tenant holds no data");
    }
    return tenant;
  }

  /** Whether a job is moving shards of the caller's tenant. */
  boolean isMoving() {
    return Claims.of(leaders.view()).isHeld(Claim.tenant(Use.MOVE, tenantId()));
  }

  long epoch() {
    return routing.epoch();
  }

  /** Authorizes and routes a get of a validated key. */
  ReadOperation.Get route(byte[] key, GetRequest options) {
    Authorizer.requireRead(caller, key);
    return new ReadOperation.Get(
        tenantId(),
        tenant().shardOf(key),
        epoch(),
        options.getRevision(),
        options.getKeysOnly(),
        key);
  }

  /** Authorizes and routes a write. */
  Operation route(KeyOperation.Write write) {
    write.requireRights(caller);
    if (write instanceof KeyOperation.Put put) {
      Authorizer.requireAllLeases(caller, put.lifetime());
    }
    return write.route(tenantId(), tenant().shards(), epoch());
  }

  String groupOf(int shard) {
    return tenant().groupOf(shard).groupId();
  }

  /**
   * Returns the deduplication id of a write; null if the request has no {@code request_id}.
   *
   * @param part distinguishes the writes of one request
   * @throws QuorateException INVALID_ARGUMENT for an invalid request id
   */
  @Nullable RequestId requestId(String field, long part) {
    if (field.isEmpty()) {
      return null;
    }
    RequestId.requireKey(field, "request_id");
    return RequestId.of(tenantId(), field, part);
  }

  /**
   * Encodes an operation for the log, with the caller as its author, and with its deduplication id
   * if it has one.
   */
  byte[] encode(Operation operation, @Nullable RequestId id) {
    routing.checkTtlChange(operation);
    Operation logged = id == null ? operation : Operation.Idempotent.of(id, operation);
    return OperationCodec.encode(
        routing.change(tenantId(), caller.author()).narrowedTo(operation), logged);
  }

  /** Runs a single write, and completes the call with its result. */
  <R> void write(
      Operation operation,
      String requestId,
      InboundCall<?, R> call,
      Function<Outcome, R> response) {
    String groupId = tenant().spansGroups(operation) ? coordinator() : groupOf(operation.shard());
    // A retry may come through a gateway, which numbers the writes of a lease by their shards.
    long part = operation instanceof Operation.OfLease ? operation.shard() : 0;
    byte[] bytes = encode(operation, requestId(requestId, part));
    WaitingCalls.of(leaders.require(groupId, false))
        .write(List.of(bytes), respond(groupId, call, response));
  }

  /** Any of the tenant's groups can pass a transaction on, which saves the caller a redirect. */
  private String coordinator() {
    String home = groupOf(TenantRoute.HOME_SHARD);
    return leaders.groups().led(home).isPresent()
        ? home
        : tenant().groups().stream()
            .map(TenantRoute.GroupShards::groupId)
            .filter(groupId -> leaders.groups().led(groupId).isPresent())
            .findFirst()
            .orElse(home);
  }

  /** Runs a single read, and completes the call with its result. */
  <R> void read(
      String groupId,
      ReadOperation operation,
      boolean stale,
      InboundCall<?, R> call,
      Function<ReadResult, R> response) {
    ReadFrames.Request request = new ReadFrames.Request(groupId, stale, List.of(operation));
    Consumer<Reply<ReadResult>> respond = respond(groupId, call, response);
    WaitingCalls.of(leaders.require(groupId, stale))
        .read(request, reply -> respond.accept(memory.admit(reply)));
  }

  /** Runs a get. Only the owner knows the tenant's compaction, so a former owner comes second. */
  void get(ReadOperation.Get get, boolean stale, InboundCall<?, GetResponse> call) {
    String groupId = groupOf(get.shard());
    if (get.revision() == 0 || !tenant().hasMoved()) {
      read(groupId, get, stale, call, KeyMessages::get);
      return;
    }
    ShardLayout layout = tenant().layout(get.shard());
    Consumer<Reply<ReadResult>> respond = respond(groupId, call, KeyMessages::get);
    leaders
        .require(groupId, stale)
        .read(
            new ReadFrames.Request(groupId, stale, List.of(get)),
            reply -> {
              if (reply instanceof Reply.Results<ReadResult> found
                  && found.results().get(0) instanceof ReadResult.Compacted
                  && get.revision() < layout.begunBy().getTargetRevision()) {
                getBeforeMove(layout, get, call);
              } else {
                respond.accept(memory.admit(reply));
              }
            });
  }

  private void getBeforeMove(
      ShardLayout current, ReadOperation.Get get, InboundCall<?, GetResponse> call) {
    try {
      ShardLayout then = current.atRevision(get.revision());
      String owner = then.groupIds().get(0);
      long revision = then.clamp(owner, get.revision());
      // Any replica that has this revision returns the same result.
      if (leaders
          .groups()
          .serving(owner)
          .filter(group -> group.machine().position().revision() >= revision)
          .isEmpty()) {
        throw GrpcFailure.needsGateway("this node lacks the history from before the key moved");
      }
      read(owner, ReadRoutes.atFormerOwner(get, revision), true, call, KeyMessages::get);
    } catch (GrpcFailure | QuorateException e) {
      call.fail(leaders.failure(groupOf(get.shard()), e));
    }
  }

  private <T, R> Consumer<Reply<T>> respond(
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
