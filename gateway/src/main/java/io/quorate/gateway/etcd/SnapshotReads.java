package io.quorate.gateway.etcd;

import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.etcd.RevisionOrder;
import io.quorate.proto.etcd.SnapshotPlan;
import io.quorate.proto.key.XxHash64;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The reads of one snapshot, all at one revision. The first scan measures the tenant. etcd's file
 * is ordered by revision, so each further scan reads only keys, and selects the oldest that remain
 * and fit into memory. Their values are then read in that order. On its event loop only.
 */
final class SnapshotReads {
  static final int WINDOW_BYTES = 1 << 20;
  private static final int WINDOW_KEYS = 500;
  private static final int LEASE_HEAP_BYTES = 96;
  private static final int SIZE_SLOTS = 1 << 16;

  /** Each attempt lasts until its deadline, so these outlast an election. */
  private static final int MAX_ATTEMPTS = 12;

  private static final int RETRY_MS = 1_000;
  private static final byte[] ALL = {};

  private final TenantStore store;
  private final int tenantId;
  private final Supplier<Future<?>> proceed;
  private final LongFunction<Future<Void>> reserve;
  private final RangePages first;

  /** By the hash of a key: the largest entry. It bounds a window before its values are read. */
  private final int[] largest = new int[SIZE_SLOTS];

  private long orderBytes;
  private long lastLeaseId;
  private boolean hasAllLeases;
  private int failures;

  /**
   * Prepares the reads.
   *
   * @param proceed runs between reads, and ends them if it fails
   * @param reserve accounts for so many bytes of memory
   */
  SnapshotReads(
      TenantStore store,
      int tenantId,
      Supplier<Future<?>> proceed,
      LongFunction<Future<Void>> reserve) {
    this.store = store;
    this.tenantId = tenantId;
    this.proceed = proceed;
    this.reserve = reserve;
    this.first = new RangePages(store, tenantId, allKeys(false), 0);
  }

  private static RangeQuery allKeys(boolean keysOnly) {
    return RangeQuery.of(ALL, ALL, RangeQuery.NO_LIMIT, keysOnly, false);
  }

  long groupRevision() {
    return first.groupRevision();
  }

  long tenantRevision() {
    return first.tenantRevision();
  }

  /** The memory with which one pass orders all keys. */
  long orderBytes() {
    return orderBytes;
  }

  /** Leases have no history, so they are listed as soon as the first page has set the revision. */
  Future<Void> measure(SnapshotPlan plan) {
    return scan(
        first,
        entry -> {
          plan.add(entry);
          orderBytes += RevisionOrder.ITEM_BYTES + entry.key().length;
          int slot = slot(entry.key());
          largest[slot] = Math.max(largest[slot], entry.bytes());
        },
        () -> Loops.whileTrue(() -> nextLeases(plan)));
  }

  private static int slot(byte[] key) {
    return (int) XxHash64.hash(key) & (SIZE_SLOTS - 1);
  }

  private Future<Boolean> nextLeases(SnapshotPlan plan) {
    if (hasAllLeases) {
      return Future.succeededFuture(false);
    }
    return retried(() ->
            store.read(
                ReadResult.LeasePage.class,
                tenantId,
                epoch ->
                    new ReadOperation.Leases(
                        tenantId, 0, epoch, lastLeaseId, Limits.MAX_LEASE_PAGE)))
        .compose(page -> {
          page.leases()
              .forEach(lease -> {
                plan.add(lease);
                lastLeaseId = lease.leaseId();
              });
          hasAllLeases = !page.more() || page.leases().isEmpty();
          return reserve.apply((long) LEASE_HEAP_BYTES * page.leases().size()).map(true);
        });
  }

  private Future<Void> scan(RangePages pages, Consumer<Entry> sink, Supplier<Future<Void>> next) {
    return Loops.whileTrue(() ->
        retried(pages::next)
            .compose(page -> {
              page.forEach(sink);
              return next.get();
            })
            .map(done -> !pages.hasAllRows()));
  }

  /**
   * Passes all entries to a sink in windows, by mod revision and then by key. It reads the next
   * window when the sink's result completes.
   */
  Future<Void> inRevisionOrder(long memoryBytes, Function<List<Entry>, Future<Void>> sink) {
    RevisionOrder order = new RevisionOrder(memoryBytes);
    return Loops.whileTrue(() ->
        scan(
                first.again(allKeys(true)),
                entry -> order.offer(entry.modRevision(), entry.key()),
                Future::succeededFuture)
            .compose(offered -> Loops.whileTrue(() -> store.after(1).map(t -> order.sortStep())))
            .compose(sorted ->
                Loops.whileTrue(() ->
                    order.hasNext()
                        ? nextWindow(order).compose(sink).map(true)
                        : Future.succeededFuture(false)))
            .map(read -> order.nextPass()));
  }

  private Future<List<Entry>> nextWindow(RevisionOrder order) {
    List<RevisionOrder.Item> window = new ArrayList<>();
    for (long bytes = 0; order.hasNext() && bytes < WINDOW_BYTES && window.size() < WINDOW_KEYS; ) {
      RevisionOrder.Item item = order.next();
      window.add(item);
      bytes += largest[slot(item.id())];
    }
    return retried(
            () -> {
              List<Future<Entry>> gets = window.stream().map(this::get).toList();
              return Future.join(gets).map(all -> gets.stream().map(Future::result).toList());
            })
        .compose(entries -> store.toSerialize(tenantId, entries));
  }

  private Future<Entry> get(RevisionOrder.Item item) {
    return store
        .readKeys(
            tenantId,
            0,
            true,
            epoch -> new ReadOperation.Get(tenantId, 0, epoch, groupRevision(), false, item.id()))
        .map(got -> {
          Entry entry = TenantStore.entryOf(got);
          if (entry == null || entry.modRevision() != item.revision()) {
            throw ErrorCode.REVISION_COMPACTED.error("a key has left the history");
          }
          return entry;
        });
  }

  private <T> Future<T> retried(Supplier<Future<T>> read) {
    return proceed
        .get()
        .compose(may -> read.get())
        .onSuccess(result -> failures = 0)
        .recover(failure -> {
          if (!(failure instanceof QuorateException error)) {
            return Future.failedFuture(failure);
          } else if (error.code() == ErrorCode.REVISION_COMPACTED) {
            return Future.failedFuture(outOfHistory());
          }
          return error.code().isTransient() && ++failures < MAX_ATTEMPTS
              ? store.after(RETRY_MS).compose(due -> retried(read))
              : Future.failedFuture(failure);
        });
  }

  private static EtcdException outOfHistory() {
    return EtcdException.own(
        GrpcStatus.UNAVAILABLE,
        "the snapshot's revision is no longer readable, because the tenant has moved or its history"
            + " has ended; retry, raise raft.history_ms, or use: quorate backup extract --format etcd");
  }
}
