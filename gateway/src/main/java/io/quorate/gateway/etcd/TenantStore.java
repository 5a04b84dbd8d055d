package io.quorate.gateway.etcd;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.watch.FeedProgress;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The shard of each tenant at the etcd port, and the tenant's revision. Requests that a group
 * rejects for the moment are retried until their deadline, since etcd's clients don't repeat
 * writes. One per event loop.
 */
final class TenantStore {
  private static final int MAX_TENANTS = 20_000;

  /** How old a tenant's revision may be in a progress notification that nobody has requested. */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A revision can rise without a change of keys, which no feed sees. */
  private static final long UNREAD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final DataPlane plane;
  private final Dispatcher dispatcher;
  private final Cache<Integer, Tenant> tenants =
      Caffeine.newBuilder().maximumSize(MAX_TENANTS).executor(Runnable::run).build();

  private final RangeCounts counts = new RangeCounts();

  private static final class Tenant {
    @Nullable Future<?> tracked;
    long emptyAt;
    @Nullable Future<Long> recent;
    long recentNanos;

    /**
     * The revision that a watch's read has last returned, and what its feed had not seen before.
     */
    long revision;

    long checkedUpTo = -1;

    Future<?> watchRead = Future.succeededFuture();
    @Nullable Promise<ReadResult.TenantState> nextWatchRead;
  }

  TenantStore(DataPlane plane) {
    this.plane = plane;
    this.dispatcher = plane.dispatcher();
  }

  RangeCounts counts() {
    return counts;
  }

  private Tenant tenant(int tenantId) {
    return tenants.get(tenantId, first -> new Tenant());
  }

  /**
   * Checks that the etcd port serves a tenant.
   *
   * @throws EtcdException if it does not
   */
  void requireServed(Principal caller, Optional<TenantRecord> tenant) {
    RoutingTable table = dispatcher.routing().table();
    if (caller.isStaff() || table.tenant(caller.tenantId()).shards() != 1) {
      throw EtcdException.own(
          GrpcStatus.FAILED_PRECONDITION,
          "etcd's API needs a tenant with one shard, which %s is not; create one with: quorate tenant create NAME --etcd"
              .formatted(caller.tenant()));
    }
    if (tenant.isPresent() && !EtcdTenants.isServed(tenant.get())) {
      throw EtcdException.own(
          GrpcStatus.FAILED_PRECONDITION,
          "etcd's API is off for this tenant; an operator turns it on with: quorate tenant update %s --etcd"
              .formatted(caller.tenant()));
    }
    if (!table.hasEtcdApi()) {
      throw EtcdException.own(
          GrpcStatus.UNAVAILABLE, "etcd's API needs all storage nodes to be upgraded");
    }
  }

  /** Completes when the tenant's group tracks its revision; at once after the first time. */
  Future<?> track(int tenantId) {
    Tenant tenant = tenant(tenantId);
    Future<?> tracked = tenant.tracked;
    if (tracked == null || tracked.failed()) {
      tracked =
          state(tenantId, false)
              .compose(state ->
                  state.isTracked()
                      ? Future.succeededFuture(state)
                      : revise(tenantId, Action.TRACK, 0).compose(begun -> state(tenantId, false)));
      tenant.tracked = tracked;
    }
    return tracked;
  }

  /** Reads a tenant's revisions and size, linearizably. */
  Future<ReadResult.TenantState> state(int tenantId, boolean withOldest) {
    return read(
            ReadResult.TenantState.class,
            tenantId,
            epoch -> new ReadOperation.TenantState(tenantId, 0, epoch, withOldest))
        .onSuccess(state -> {
          Tenant tenant = tenant(tenantId);
          tenant.emptyAt = state.emptyAt();
          if (!state.isTracked() && tenant.tracked != null && tenant.tracked.isComplete()) {
            tenant.tracked = null; // A recovery has lost the record.
          }
        });
  }

  /** Reads the revision of a tenant's last change, linearizably. */
  Future<Long> revision(int tenantId) {
    return state(tenantId, false).map(ReadResult.TenantState::revision);
  }

  /** As {@link #state}, but a tenant's watches have one read in flight, and share the next one. */
  Future<ReadResult.TenantState> watchState(int tenantId) {
    Tenant tenant = tenant(tenantId);
    if (tenant.nextWatchRead != null) {
      return tenant.nextWatchRead.future();
    }
    Promise<ReadResult.TenantState> next = Promise.promise();
    tenant.nextWatchRead = next;
    tenant.watchRead.onComplete(_ -> {
      tenant.nextWatchRead = null;
      tenant.watchRead = next.future();
      state(tenantId, true).onSuccess(state -> tenant.revision = state.revision()).onComplete(next);
    });
    return next.future();
  }

  /**
   * The revision for progress notifications that nobody has requested. It is read once a minute if
   * the tenant's feed can tell it, and otherwise at most once a second.
   */
  Future<Long> recentRevision(int tenantId, @Nullable FeedProgress feed) {
    Tenant tenant = tenant(tenantId);
    if (feed != null
        && feed.unseenUpTo() == tenant.checkedUpTo
        && plane.nanoTime() - tenant.recentNanos < UNREAD_NANOS) {
      return Future.succeededFuture(Math.max(tenant.revision, feed.lastChange()));
    }
    Future<Long> recent = tenant.recent;
    if (recent == null
        || (recent.isComplete() && plane.nanoTime() - tenant.recentNanos > RECENT_NANOS)) {
      recent =
          watchState(tenantId)
              .map(state -> {
                tenant.checkedUpTo = feed == null ? -1 : feed.unseenUpTo();
                return state.revision();
              });
      tenant.recent = recent;
      tenant.recentNanos = plane.nanoTime();
    }
    return recent;
  }

  /**
   * Translates a revision that a client has requested. Revision 1 is the empty state of a new etcd,
   * whereas a tenant begins at whatever revision its group has reached.
   *
   * @return 0 for the current revision
   */
  long requested(int tenantId, long revision) {
    return revision == 1 ? Math.max(1, tenant(tenantId).emptyAt) : Math.max(0, revision);
  }

  /**
   * As {@link #requested} for the start of a watch, where 2 means all changes after the empty
   * state.
   */
  long watchStart(int tenantId, long revision) {
    return revision == 2
        ? Math.max(2, tenant(tenantId).emptyAt + 1)
        : requested(tenantId, revision);
  }

  /**
   * Reads keys, and fails if the read's revision is above the tenant's.
   *
   * @param isContinued whether the request has already read at this revision
   */
  Future<ReadResult.AtRevision> readKeys(
      int tenantId, long requested, boolean isContinued, LongFunction<ReadOperation> read) {
    return read(
            ReadResult.AtRevision.class,
            tenantId,
            epoch ->
                new ReadOperation.WithRevision(
                    read.apply(epoch), isContinued && hasContinuedReads()))
        .map(result -> {
          if (requested > result.tenantRevision()) {
            throw ErrorCode.REVISION_IN_FUTURE.error(
                "the tenant has not reached revision " + requested);
          }
          return result;
        });
  }

  private boolean hasContinuedReads() {
    return dispatcher.routing().table().hasContinuedReads();
  }

  /**
   * Whether keys of a revoked lease are still to be deleted. Nodes of earlier versions can't tell.
   */
  Future<Boolean> isEnding(int tenantId, long leaseId) {
    if (!hasContinuedReads()) {
      return Future.succeededFuture(false);
    }
    return readKeys(
            tenantId,
            0,
            true,
            epoch -> new ReadOperation.Lease(tenantId, 0, epoch, leaseId, 0, LeaseKey.FIRST))
        .map(true)
        .recover(Problems.on(ErrorCode.LEASE_NOT_FOUND, Future.succeededFuture(false)));
  }

  /** Reads one key at a revision, or at the current one for 0. */
  Future<ReadResult.AtRevision> get(int tenantId, byte[] key, long revision, boolean withoutValue) {
    return readKeys(
        tenantId,
        revision,
        false,
        epoch -> new ReadOperation.Get(tenantId, 0, epoch, revision, withoutValue, key));
  }

  /** The record that a {@link #get} has found; null if the key was absent. */
  static @Nullable Entry entryOf(ReadResult.AtRevision got) {
    return got.result() instanceof ReadResult.Found found ? found.entry() : null;
  }

  <R extends ReadResult> Future<R> read(
      Class<R> success, int tenantId, LongFunction<ReadOperation> read) {
    return retried(
        tenantId,
        deadline ->
            dispatcher
                .read(tenantId, 0, read, deadline)
                .map(result -> Refusals.expect(success, result)));
  }

  <R extends Outcome> Future<R> write(Class<R> success, WriteOrigin origin, Operation operation) {
    return retried(
        origin.tenantId(),
        deadline ->
            dispatcher
                .write(origin, operation, deadline)
                .map(outcome -> Refusals.expect(success, outcome)));
  }

  /** Returns the tenant's revision after the change. */
  Future<Long> revise(int tenantId, Action action, long revision) {
    return write(
            Outcome.Revised.class,
            WriteOrigin.of(tenantId),
            new Operation.Revise(tenantId, 0, 0, action, revision))
        .map(Outcome.Revised::revision);
  }

  /** Makes attempts, each with the same deadline, while they are rejected without effect. */
  <T> Future<T> retried(int tenantId, LongFunction<Future<T>> attempt) {
    return retried(tenantId, attempt, plane.deadline(), 0);
  }

  private <T> Future<T> retried(
      int tenantId, LongFunction<Future<T>> attempt, long deadlineNanos, int failures) {
    return attempt
        .apply(deadlineNanos)
        .recover(failure -> {
          ErrorCode code = Problems.codeOf(failure);
          int pauseMs = code.retryable() ? dispatcher.retries().delayMs(tenantId, failures) : 0;
          if (code == ErrorCode.STALE_EPOCH) {
            dispatcher.routing().suspectStale();
          }
          if (!code.retryable()
              || deadlineNanos - plane.nanoTime() < TimeUnit.MILLISECONDS.toNanos(pauseMs)) {
            return Future.failedFuture(failure);
          }
          return after(pauseMs)
              .compose(paused -> retried(tenantId, attempt, deadlineNanos, failures + 1));
        });
  }

  /** Passes rows on when their tenant may serialize them. */
  Future<List<Entry>> toSerialize(int tenantId, List<Entry> rows) {
    return plane.toSerialize(tenantId, rows, rows);
  }

  Future<Void> after(long delayMs) {
    return dispatcher.timer().after(delayMs);
  }
}
