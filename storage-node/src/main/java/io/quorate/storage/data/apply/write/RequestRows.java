package io.quorate.storage.data.apply.write;

import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.RequestRow.AppliedRequest;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.Version;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the {@link DeduplicationTable} in the store, as one queue for each tenant. Memory
 * holds only each queue's ends, its sizes and its {@link RequestIndex}, which are rebuilt from the
 * rows at start. On the apply thread, unless a method says otherwise.
 */
final class RequestRows {
  /** A smaller index is not listed by its tenant, which keeps that list short. */
  private static final int LARGE_INDEX_BYTES = 64 << 10;

  private final MvccStore store;
  private final KeyWriter writer;
  private final Map<Integer, TenantQueue> queues = new ConcurrentHashMap<>();

  /** The queues by their oldest row, in write order. */
  private final TreeSet<TenantQueue> byAge =
      new TreeSet<>(
          Comparator.comparingLong((TenantQueue queue) -> queue.oldest.key().index())
              .thenComparingInt(queue -> queue.tenantId));

  private final TreeSet<TenantQueue> largestFirst =
      new TreeSet<>(
          Comparator.comparingLong((TenantQueue queue) -> -queue.bytes)
              .thenComparingInt(queue -> queue.tenantId));

  private final Map<Integer, Long> largeIndexBytes = new ConcurrentHashMap<>();

  private @Nullable Header newest;
  private long bytes;
  private volatile long indexBytes;
  private volatile boolean isClosed;

  /** A row without its requests. */
  record Header(RequestRow.Key key, long stampMs, long steadyMs) {
    static Header of(RequestRow row) {
      return new Header(row.key(), row.stampMs(), row.steadyMs());
    }
  }

  /** The rows of a tenant, of which there is at least one. */
  static final class TenantQueue {
    final int tenantId;
    final RequestIndex ids;
    final LargeResponses large = new LargeResponses();
    final RowsWithReads reads = new RowsWithReads();
    Header oldest;
    Header newest;
    long bytes;

    TenantQueue(Header first, long seed) {
      this.ids = new RequestIndex(seed);
      this.tenantId = first.key().tenantId();
      this.oldest = first;
      this.newest = first;
    }
  }

  RequestRows(MvccStore store, KeyWriter writer) {
    this.store = store;
    this.writer = writer;
    StoreKeys.forEachOwn(store, StoreKeys.REQUESTS, stored -> index(RequestRow.read(stored)));
  }

  /** For any thread, which may use only the queue's index. */
  @Nullable TenantQueue of(int tenantId) {
    return queues.get(tenantId);
  }

  /** For any thread, as {@link #of} is. */
  Collection<TenantQueue> queues() {
    return queues.values();
  }

  /** The queue that has the oldest row. */
  @Nullable TenantQueue oldestQueue() {
    return byAge.isEmpty() ? null : byAge.first();
  }

  /** The queue that has the most {@link RequestRow#bytes}, which must exist. */
  TenantQueue largestQueue() {
    return largestFirst.first();
  }

  @Nullable Header newest() {
    return newest;
  }

  /** The sum of {@link RequestRow#bytes}. */
  long bytes() {
    return bytes;
  }

  /** For any thread. */
  long indexBytes() {
    return indexBytes;
  }

  /** The sizes of the large indexes, by the tenant id of their queue. For any thread. */
  Map<Integer, Long> largeIndexBytes() {
    return largeIndexBytes;
  }

  /** The ranges of a tenant's rows that may have a request. For any thread. */
  List<KeyRange> candidates(int tenantId, RequestId requestId) {
    TenantQueue queue = queues.get(tenantId);
    List<RequestIndex.Candidate> found =
        queue == null ? List.of() : queue.ids.candidates(requestId);
    return found.isEmpty()
        ? List.of()
        : found.stream()
            .map(each -> RequestRow.range(tenantId, each.firstIndex(), each.lastIndex()))
            .toList();
  }

  /** A tenant's first row at or after a key, which must exist. */
  RequestRow firstFrom(RequestRow.Key key) {
    byte[] end = RequestRow.range(key.tenantId()).end();
    return RequestRow.read(store.latest(key.storeKey(), end, 1).get(0));
  }

  /** Writes a row that is newer than the other rows of its tenant. */
  void append(RequestRow row, long revision) {
    if (isClosed) {
      throw new IllegalStateException("a request was applied without the index of request ids");
    }
    writer.write(row.key().storeKey(), null, KeyWriter.next(null, 0, 0, row.value(), revision));
    index(row);
  }

  private void index(RequestRow row) {
    Header header = Header.of(row);
    TenantQueue queue = queues.get(row.key().tenantId());
    if (queue == null) {
      queue = new TenantQueue(header, writer.checksum());
      queues.put(queue.tenantId, queue);
      byAge.add(queue);
    }
    long indexBytesBefore = queue.ids.bytes();
    queue.ids.add(
        row.requests().stream().map(AppliedRequest::requestId).toList(), row.key().index());
    countIndex(queue, indexBytesBefore);
    queue.newest = header;
    queue.large.added(row);
    queue.reads.added(row);
    count(queue, row.bytes());
    if (newest == null || row.key().index() >= newest.key().index()) {
      newest = header;
    }
  }

  private void count(TenantQueue queue, long more) {
    largestFirst.remove(queue);
    queue.bytes += more;
    largestFirst.add(queue);
    bytes += more;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the apply thread writes.
  private void countIndex(TenantQueue queue, long before) {
    long after = queue.ids.bytes();
    if (after == before) {
      return;
    }
    if (after >= LARGE_INDEX_BYTES) {
      largeIndexBytes.put(queue.tenantId, after);
    } else {
      largeIndexBytes.remove(queue.tenantId);
    }
    indexBytes += after - before;
  }

  /** Replaces a row by one with the same ids, and no further large response or read. */
  void replace(RequestRow before, RequestRow after, long revision) {
    writer.put(after.key().storeKey(), after.value(), revision);
    TenantQueue queue = Objects.requireNonNull(queues.get(after.key().tenantId()));
    queue.large.removed(before.largeBytes() - after.largeBytes());
    if (before.hasReads() && !after.hasReads()) {
      queue.reads.removed(before.key());
    }
    count(queue, after.bytes() - before.bytes());
  }

  /** Deletes the oldest row of a queue, and returns its {@link RequestRow#bytes}. */
  int removeOldest(TenantQueue queue, long revision) {
    RequestRow.Key key = queue.oldest.key();
    byte[] storeKey = key.storeKey();
    Version version = Objects.requireNonNull(writer.present(storeKey), "a deduplication record");
    RequestRow row = RequestRow.read(storeKey, version.value());
    writer.delete(storeKey, version, revision);
    int removedBytes = row.bytes();
    count(queue, -removedBytes);
    queue.large.removed(row.largeBytes());
    queue.large.passed(key);
    if (row.hasReads()) {
      queue.reads.removed(key);
    }
    byAge.remove(queue);
    long indexBytesBefore = queue.ids.bytes();
    if (key.equals(queue.newest.key())) {
      queues.remove(queue.tenantId);
      largestFirst.remove(queue);
      queue.ids.clear();
    } else {
      queue.oldest = Header.of(firstFrom(key));
      queue.ids.expire(row.requests().size(), queue.oldest.key().index());
      byAge.add(queue);
    }
    countIndex(queue, indexBytesBefore);
    if (newest != null && key.equals(newest.key())) {
      // A restart sees only the remaining rows, and must find the same one.
      newest =
          byAge.stream()
              .map(each -> each.newest)
              .max(Comparator.comparingLong(header -> header.key().index()))
              .orElse(null);
    }
    return removedBytes;
  }

  /** Frees the indexes. No entry may be applied afterwards. */
  void close() {
    isClosed = true;
    queues.values().forEach(queue -> queue.ids.clear());
  }
}
