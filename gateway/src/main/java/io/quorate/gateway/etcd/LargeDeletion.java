package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.Actor;
import io.quorate.model.access.Authorizer;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.PriorState;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs a transaction's branch of deletions that is too large for one revision, as a {@link
 * SteppedDeletion} for each range. It stops when its client leaves or loses its rights. One for
 * each request, on its event loop only.
 */
final class LargeDeletion implements SteppedDeletion.Store {
  /** The heap that a page can take: its last value may exceed the page's size. */
  private static final int STEP_BYTES = RangePages.PAGE_BYTES + Limits.MAX_VALUE_BYTES;

  private final EtcdCall call;
  private final TenantStore store;
  private final DataPlane plane;
  private final RangeDeletionJournal journal;
  private final Actor actor;
  private final long receivedMs;

  /** Gives each step a request id, so that a change of leader loses neither it nor its count. */
  private final RequestKey requestKey;

  /** The state before the first step that has deleted a key of the current range. */
  private @Nullable PriorState before;

  private int steps;
  private long deleted;
  private long revision;
  private long responseBytes;

  LargeDeletion(EtcdCall call, TenantStore store, DataPlane plane, RangeDeletionJournal journal) {
    this.call = call;
    this.store = store;
    this.plane = plane;
    this.journal = journal;
    this.actor = KeyEvents.actor(call.principal(), call.transport().request().remoteAddress());
    this.receivedMs = plane.dispatcher().timer().clusterTimeMs();
    this.requestKey = RequestKey.of(call.principal(), UUID.randomUUID().toString());
  }

  /**
   * Whether a branch may run in steps. It must only delete, and no key that a comparison reads.
   * Then a retry after a failure takes the same branch, and completes it.
   */
  static boolean mayRun(TxnRequest request, List<RequestOp> branch) {
    return !branch.isEmpty()
        && branch.stream()
            .allMatch(operation ->
                operation.hasRequestDeleteRange()
                    && request.getCompareList().stream()
                        .noneMatch(compare -> reads(compare, rangeOf(operation))));
  }

  private static boolean reads(TxnCompare compare, KeyRange deleted) {
    KeyRange compared = Messages.range(compare.getKey(), compare.getRangeEnd());
    return deleted.contains(compared.start()) || compared.contains(deleted.start());
  }

  private static KeyRange rangeOf(RequestOp operation) {
    DeleteRangeRequest request = operation.getRequestDeleteRange();
    return Messages.range(request.getKey(), request.getRangeEnd());
  }

  /**
   * Waits for room for one page in the tenant's buffer. A page stays in memory while its step waits
   * for the group, so this bounds the memory of concurrent deletions.
   */
  Future<?> reserveStep() {
    return store.retried(deadline ->
        call.tryHold(STEP_BYTES)
            ? Future.succeededFuture()
            : Future.failedFuture(DataPlane.noRoom()));
  }

  /**
   * Deletes the keys that the branch's ranges had when the comparisons were evaluated.
   *
   * @param compared the response to the transaction without that branch
   */
  Future<TxnResponse> run(List<RequestOp> branch, TxnResponse compared) {
    long comparedAt = compared.getHeader().getRevision();
    revision = comparedAt;
    TxnResponse.Builder response = compared.toBuilder();
    return Loops.forEach(branch, this::reserveResponse)
        .compose(reserved ->
            Loops.forEach(branch, operation -> delete(operation, comparedAt, response))
                .recover(failure -> Future.failedFuture(explained(failure))))
        .compose(all -> plane.loop().inTurn(call.tenantId(), responseBytes, response))
        .map(turn -> response.setHeader(call.header(revision)).build());
  }

  /** Makes room for all previous values before any key is deleted. */
  private Future<?> reserveResponse(RequestOp operation) {
    if (!operation.getRequestDeleteRange().getPrevKv()) {
      return Future.succeededFuture();
    }
    KeyRange range = rangeOf(operation);
    RangeQuery all = RangeQuery.of(range.start(), range.end(), RangeQuery.NO_LIMIT, false, false);
    return new RangePages(store, call.tenantId(), all, 0)
        .forEach(
            call.responses()::isOver,
            page -> {
              long bytes = Ranges.heapBytes(page);
              if (!call.tryHold(bytes)) {
                throw EtcdException.own(
                    GrpcStatus.FAILED_PRECONDITION,
                    "the previous values do not fit into the gateway's buffer; nothing was changed. Delete without prev_kv, or use smaller ranges");
              }
              responseBytes += bytes;
              return Future.succeededFuture();
            });
  }

  private Future<?> delete(RequestOp operation, long comparedAt, TxnResponse.Builder response) {
    KeyRange range = rangeOf(operation);
    SteppedDeletion deletion =
        new SteppedDeletion(this, range, comparedAt, operation.getRequestDeleteRange().getPrevKv());
    before = null;
    return deletion
        .run()
        .andThen(ended -> audit(range, deletion.deleted(), ended.cause()))
        .map(done -> {
          DeleteRangeResponse.Builder result =
              DeleteRangeResponse.newBuilder()
                  .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                  .setDeleted(deletion.deleted());
          deletion.rows().forEach(row -> result.addPrevKvs(Messages.keyValue(row)));
          return response.addResponsesBuilder().setResponseDeleteRange(result);
        });
  }

  private void audit(KeyRange range, long keys, @Nullable Throwable failure) {
    if (before != null) {
      String result = failure == null ? "ok" : Problems.codeOf(failure).code();
      journal.rangeDeleted(actor, range, result, keys, before);
    }
  }

  @Override
  public Future<ReadResult.Page> read(KeyRange range) {
    // The values are read too, because their size bounds the step.
    return store
        .read(
            ReadResult.Page.class,
            call.tenantId(),
            epoch ->
                new ReadOperation.Scan(
                    call.tenantId(),
                    new int[1],
                    epoch,
                    0,
                    range.start(),
                    range.end(),
                    Limits.MAX_DELETE_STEP,
                    RangePages.PAGE_BYTES,
                    false,
                    false))
        .compose(page -> requireClient().map(page));
  }

  private Future<?> requireClient() {
    return call.responses().isOver()
        ? Future.failedFuture(ErrorCode.DEADLINE_EXCEEDED.error("the client has disconnected"))
        : call.refreshCaller();
  }

  @Override
  public Future<Outcome.Committed> commit(Txn step) {
    // The comparisons are the gateway's own, so they need no right to read.
    Authorizer.require(call.principal(), new Txn(List.of(), step.success(), List.of()));
    plane.rateLimit().more(call.tenantId(), 1);
    WriteOrigin origin = requestKey.part(steps++);
    return store
        .retried(deadline ->
            plane.dispatcher().transact(origin, step, deadline).map(Refusals::committed))
        .onSuccess(this::committed);
  }

  private void committed(Outcome.Committed step) {
    revision = Math.max(revision, step.revision());
    long keys = step.succeeded() ? ((StepResult.Deleted) step.results().get(0)).count() : 0;
    deleted += keys;
    if (keys > 0 && before == null) {
      before =
          PriorState.ofTransaction(
              receivedMs, plane.dispatcher().routing().table().find(call.tenantId()), step);
    }
  }

  /** Most of etcd's errors promise that nothing was applied, which is wrong after a step. */
  private Throwable explained(Throwable failure) {
    if (deleted == 0) {
      return failure;
    }
    EtcdException cause = EtcdError.of(failure);
    return EtcdException.own(
        cause.status(),
        "the deletion stopped after %s or more keys (%s); repeat the request to delete the rest"
            .formatted(
                deleted,
                failure instanceof QuorateException error ? error.detail() : cause.text()));
  }
}
