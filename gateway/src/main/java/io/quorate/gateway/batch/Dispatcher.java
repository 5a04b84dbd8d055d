package io.quorate.gateway.batch;

import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CurrentRouting;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.kv.KeyOperation;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationLevel;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.WriteContext;
import io.quorate.proto.time.OnDemandTimer;
import io.quorate.runtime.fair.WorkEstimates;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends operations to the groups that own their keys: looks up the route, counts the tenant's load,
 * and puts them into the next batch to the group.
 *
 * <p>Deadlines are in {@link LoopTimer#nanoTime} time. Futures fail with a QuorateException; any
 * result that a group returns for an operation, even a rejection, completes the future normally.
 *
 * <p>One per event loop, used there only.
 */
public final class Dispatcher {
  private static final int SWEEP_MS = 50;
  private static final long LEADER_SEARCH_NANOS = 3_000_000_000L;

  private final GroupBatcher.Shared shared;
  private final GroupBatchers batchers;
  private final TenantLoad load;
  private final LongPolls longPolls;
  private final RetryBudget retries;
  private final CutRequests cuts;
  private final OnDemandTimer sweeps;
  private final WriteBatches writes = new WriteBatches();

  public Dispatcher(
      CurrentRouting routing,
      NodeClient nodes,
      LoopTimer timer,
      BatchLimits limits,
      GatewayMetrics metrics,
      SlowLog slow,
      Traces traces) {
    this.shared =
        new GroupBatcher.Shared(
            routing,
            nodes,
            timer,
            limits,
            metrics,
            slow,
            traces,
            new WorkEstimates(),
            new BatchCoalescer(),
            new BatchCoalescer());
    this.batchers = new GroupBatchers(shared);
    this.load = new TenantLoad(limits, timer);
    this.longPolls =
        new LongPolls(
            nodes,
            timer,
            (group, read) -> changes(group, read, timer.nanoTime() + LEADER_SEARCH_NANOS));
    this.retries = new RetryBudget(timer);
    this.cuts = new CutRequests(nodes, timer);
    this.sweeps =
        new OnDemandTimer(
            next -> timer.schedule(SWEEP_MS, next),
            () -> !load.isEmpty() || !batchers.idle(),
            this::sweep);
  }

  /** Puts or deletes a key. */
  public Future<Outcome> write(WriteOrigin origin, KeyOperation.Write write, long deadlineNanos) {
    return send(origin, write::route, deadlineNanos);
  }

  /**
   * Sends an operation to the group of the shard that it names.
   *
   * @param operation for the origin's tenant and that shard; its epoch is replaced
   */
  public Future<Outcome> write(WriteOrigin origin, Operation operation, long deadlineNanos) {
    return send(origin, (tenantId, shards, epoch) -> operation.withEpoch(epoch), deadlineNanos);
  }

  /** Runs a transaction in the groups that hold its keys. */
  public Future<Outcome> transact(WriteOrigin origin, Txn txn, long deadlineNanos) {
    return send(
        origin,
        (tenantId, shards, epoch) ->
            routing().table().transaction(tenantId, shards, txn).withEpoch(epoch),
        deadlineNanos);
  }

  /** Runs one step of a range deletion in one shard. */
  public Future<Outcome> deleteRange(
      WriteOrigin origin, int shard, byte[] start, byte[] end, int limit, long deadlineNanos) {
    return send(
        origin,
        (tenantId, shards, epoch) ->
            new Operation.DeleteRange(tenantId, shard, epoch, start, end, limit),
        deadlineNanos);
  }

  /** Writes a sorted block, whose keys are all in that shard. */
  public Future<Outcome> ingest(
      WriteOrigin origin,
      int shard,
      Operation.Ingest.Mode mode,
      SortedBlock block,
      long deadlineNanos) {
    return send(
        origin,
        (tenantId, shards, epoch) -> new Operation.Ingest(tenantId, shard, epoch, mode, block),
        deadlineNanos);
  }

  /** Builds an operation from the tenant's shard count and the routing epoch. */
  @FunctionalInterface
  private interface Routed {
    Operation operation(int tenantId, int shards, long epoch);
  }

  /** Sends a write to the group of its shard, which depends on the tenant's shard count. */
  private Future<Outcome> send(WriteOrigin origin, Routed routed, long deadlineNanos) {
    return route(
        origin.tenantId(),
        (table, tenant) -> {
          Operation requested = routed.operation(origin.tenantId(), tenant.shards(), table.epoch());
          table.checkTtlChange(requested);
          ErrorCode tooNew =
              table.hasEtcdApi() ? null : OperationLevel.refusalBelowEtcdApi(requested);
          if (tooNew != null) {
            throw tooNew.error(
                "values above 1 MiB, ranges in transactions and compactions need all storage nodes to be upgraded");
          }
          Operation operation = repeatable(origin.withRequestId(requested));
          WriteContext context = origin.context(table, requested);
          PendingOperation<Operation, Outcome> pending =
              pending(
                  writes,
                  origin.tenantId(),
                  operation,
                  context.bytes(),
                  deadlineNanos,
                  Dispatcher::always);
          pending.context = context;
          pending.predecessor = origin.predecessor();
          pending.tenantEpoch = origin.tenantEpoch();
          return submit(pending.groupOf(tenant, requested.shard()), writes, pending);
        });
  }

  /** Looks up a tenant in the newest routing table; a thrown error becomes a failed future. */
  private <R> Future<R> route(
      int tenantId, BiFunction<RoutingTable, TenantRoute, Future<R>> request) {
    try {
      RoutingTable table = shared.routing().table();
      return request.apply(table, table.tenant(tenantId));
    } catch (QuorateException e) {
      return Future.failedFuture(e);
    }
  }

  private static boolean always() {
    return true;
  }

  /** Reads one key, without checking that the response is still wanted. */
  public Future<ReadResult> get(
      int tenantId,
      byte[] key,
      long revision,
      boolean withoutValue,
      boolean stale,
      long deadlineNanos) {
    return get(tenantId, key, revision, withoutValue, stale, deadlineNanos, Dispatcher::always);
  }

  /**
   * Reads one key.
   *
   * @param revision 0 for the latest
   * @param stale lets any replica respond from its local state
   * @param isWanted checked just before the read is sent; if false, it fails with OVERLOADED
   */
  public Future<ReadResult> get(
      int tenantId,
      byte[] key,
      long revision,
      boolean withoutValue,
      boolean stale,
      long deadlineNanos,
      BooleanSupplier isWanted) {
    return route(
        tenantId,
        (table, tenant) -> {
          int shard = tenant.shardOf(key);
          ReadBatches type = ReadBatches.ofGet(stale, withoutValue ? 0 : usualValueBytes(tenantId));
          ReadOperation get =
              new ReadOperation.Get(tenantId, shard, table.epoch(), revision, withoutValue, key);
          return acrossMoves(
              submit(
                  tenant.groupOf(shard),
                  type,
                  pending(type, tenantId, get, 0, deadlineNanos, isWanted)),
              get,
              shard,
              deadlineNanos);
        });
  }

  /** Estimated size of the values that {@link #get} returns for a tenant; 0 if small. */
  public int usualValueBytes(int tenantId) {
    return batchers.values().expected(tenantId);
  }

  /**
   * Reads a range, or relates a revision to transactions, in the given group; a stale epoch is the
   * caller's to handle.
   */
  public Future<ReadResult> scan(
      GroupRoute group, ReadOperation scan, boolean stale, long deadlineNanos) {
    ReadBatches type = stale ? ReadBatches.STALE_SCANS : ReadBatches.SCANS;
    return submit(group, type, scan.tenantId(), scan, deadlineNanos);
  }

  /** Finds the revision that the given group had at a past time. */
  public Future<ReadResult> revisionAt(
      GroupRoute group, ReadOperation.RevisionAt at, long deadlineNanos) {
    return submit(group, ReadBatches.SCANS, at.tenantId(), at, deadlineNanos);
  }

  /** Gets a consistent cut of a tenant's keys in one or more groups. */
  public Future<Cut> cut(int tenantId, List<GroupRoute> routes, long deadlineNanos) {
    return cuts.take(tenantId, routes, deadlineNanos);
  }

  /** Reads changes in the given group without waiting for any; as {@link #scan}. */
  public Future<ReadResult> changes(
      GroupRoute group, ReadOperation.Changes changes, long deadlineNanos) {
    return submit(group, ReadBatches.CHANGES, changes.tenantId(), changes, deadlineNanos);
  }

  /**
   * Long polls the leader of a group for changes, once. The poll may fail at any time, for example
   * on a leader change; the caller then retries after a backoff.
   */
  public Future<ReadResult> awaitChanges(GroupRoute group, ReadOperation.Changes changes) {
    Future<ReadResult> rejection =
        rejectLostShard(ReadBatches.CHANGES, changes.tenantId(), changes);
    if (rejection != null) {
      return rejection;
    }
    return longPolls.poll(group, batchers.leader(group), changes, routing().table().hasAuthors());
  }

  /**
   * Reads linearizably in the group of one shard; a stale epoch is the caller's to handle.
   *
   * @param operation builds the read for the newest epoch
   */
  public Future<ReadResult> read(
      int tenantId, int shard, LongFunction<ReadOperation> operation, long deadlineNanos) {
    return route(
        tenantId,
        (table, tenant) -> {
          ReadOperation read = operation.apply(table.epoch());
          ReadBatches type = ReadBatches.of(read, usualValueBytes(tenantId));
          return acrossMoves(
              submit(tenant.groupOf(shard), type, tenantId, read, deadlineNanos),
              read,
              shard,
              deadlineNanos);
        });
  }

  private Future<ReadResult> acrossMoves(
      Future<ReadResult> ofOwner, ReadOperation read, int shard, long deadlineNanos) {
    if (!FormerOwnerReads.concern(read)) {
      return ofOwner;
    }
    FormerOwnerReads former =
        new FormerOwnerReads((group, past) ->
            submit(group, ReadBatches.SCANS, read.tenantId(), past, deadlineNanos));
    return ofOwner.compose(result ->
        route(
            read.tenantId(),
            (table, tenant) ->
                former.complete(tenant.layout(shard), tenant.shards(), read, result)));
  }

  /** Compacts a tenant's history in a group that had some of its shards. */
  public Future<Outcome> compactAtFormerOwner(
      int tenantId,
      TenantRoute.GroupShards former,
      Operation.Revise.Action action,
      long revision,
      long deadlineNanos) {
    Operation compact =
        new Operation.Revise(
            tenantId, former.shards()[0], ReadOperation.FORMER_OWNER, action, revision);
    return submit(former.group(), writes, tenantId, compact, deadlineNanos);
  }

  /** Purges some keys in a group that had some of their tenant's shards. */
  public Future<Outcome> purgeAtFormerOwner(
      int tenantId, TenantRoute.GroupShards former, byte[] names, long deadlineNanos) {
    Operation purge =
        Operation.Revise.purge(tenantId, former.shards()[0], ReadOperation.FORMER_OWNER, names);
    return submit(former.group(), writes, tenantId, purge, deadlineNanos);
  }

  /** Retries a request with a newer routing table while its route is stale. */
  public <T> Future<T> retryStale(int tenantId, long deadlineNanos, Supplier<Future<T>> request) {
    return retryStale(tenantId, deadlineNanos, request, 2);
  }

  private <T> Future<T> retryStale(
      int tenantId, long deadlineNanos, Supplier<Future<T>> request, int attempt) {
    return Future.succeededFuture()
        .compose(now -> request.get())
        .recover(failure -> {
          if (!(failure instanceof QuorateException error
              && error.code() == ErrorCode.STALE_EPOCH)) {
            return Future.failedFuture(failure);
          }
          routing().suspectStale();
          int pauseMs = retries().delayMs(tenantId, attempt);
          if (deadlineNanos - timer().nanoTime() < pauseMs * 1_000_000L) {
            return Future.failedFuture(failure);
          }
          return timer()
              .after(pauseMs)
              .compose(now -> retryStale(tenantId, deadlineNanos, request, attempt + 1));
        });
  }

  public RetryBudget retries() {
    return retries;
  }

  public LoopTimer timer() {
    return shared.timer();
  }

  public CurrentRouting routing() {
    return shared.routing();
  }

  /** Whether no batcher has operations queued or in flight. */
  public boolean idle() {
    return batchers.idle();
  }

  /**
   * Gives a large put or block a request id, so that it can be resent. It takes long enough to run
   * into a leader change, and its deduplication record is cheap compared with its value.
   */
  private Operation repeatable(Operation operation) {
    boolean isPut = operation instanceof Operation.Put || operation instanceof Operation.Ingest;
    return isPut && TenantLoad.isLarge(writes.bytesOf(operation))
        ? writes.withOwnId(operation)
        : operation;
  }

  private <O, R> Future<R> submit(
      GroupRoute route, BatchType<O, R> type, int tenantId, O operation, long deadlineNanos) {
    return submit(
        route, type, pending(type, tenantId, operation, 0, deadlineNanos, Dispatcher::always));
  }

  /** Queues an operation for the next batch to a group, once its tenant's load limits admit it. */
  private <O, R> Future<R> submit(
      GroupRoute route, BatchType<O, R> type, PendingOperation<O, R> pending) {
    Future<R> rejection = rejectLostShard(type, pending.tenantId, pending.operation);
    if (rejection != null) {
      return rejection;
    }
    sweeps.arm();
    QuorateException refusal =
        load.enter(
            pending,
            () -> {
              // Time spent behind the tenant's other writes does not count against the deadline.
              pending.deadlineNanos += timer().nanoTime() - pending.sinceNanos;
              batchers.submit(route, type, pending);
            });
    return refusal == null ? pending.future() : Future.failedFuture(refusal);
  }

  /**
   * Rejects an operation that needs a lost shard, or returns null. A node checks this too, but only
   * once it has the catalog, and it can lead a group before.
   */
  private <O, R> @Nullable Future<R> rejectLostShard(
      BatchType<O, R> type, int tenantId, O operation) {
    TenantRecord tenant = routing().table().directory().recordOrEmpty(tenantId);
    R lost = type.refusalOfLostShard(tenant, operation);
    // Callers send their next operation from a result, so an immediate one would nest the calls.
    return lost == null ? null : Future.future(later -> timer().soon(() -> later.complete(lost)));
  }

  private <O, R> PendingOperation<O, R> pending(
      BatchType<O, R> type,
      int tenantId,
      O operation,
      int contextBytes,
      long deadlineNanos,
      BooleanSupplier isWanted) {
    return new PendingOperation<>(
        operation,
        tenantId,
        type.bytesOf(operation) + contextBytes,
        batchers.sizes(type).expected(tenantId),
        type.estimate(shared.estimates(), operation),
        timer().nanoTime(),
        deadlineNanos,
        shared.traces().current(),
        load,
        isWanted);
  }

  private void sweep() {
    long now = shared.timer().nanoTime();
    load.sweep(now);
    batchers.sweep(now);
  }
}
