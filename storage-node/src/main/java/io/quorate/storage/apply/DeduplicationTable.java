package io.quorate.storage.apply;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.apply.RequestRow.AppliedRequest;
import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Deduplication table: outcomes of idempotent writes by request id, returned on retries.
 *
 * <p>It is part of the replicated state: each log entry writes one record per tenant to the store,
 * covered by checksums and snapshots, and an index in memory is rebuilt from the records at start.
 * Records expire after ten minutes. Above its capacity the table evicts the oldest record of the
 * tenant with the most bytes, so that no tenant shortens the retention of others.
 *
 * <p>The table keeps its own time, so that a jump in group time cannot expire everything at once.
 * That time advances by at most a second from one entry with requests to the next: it may run
 * slower than the clocks, never faster. Runs on the apply thread, except {@link #has(RequestId)}.
 */
final class DeduplicationTable {
  /** Size at which an entry's requests are split into another record. */
  private static final int ROW_BYTES = 256 << 10;

  private static final long MAX_STEP_MS = 1_000;

  /** Rows that one entry expires at most, in addition to as many as it adds. */
  private static final int EXPIRE_STEP = 4;

  private final MvccStore store;
  private final KeyWriter writer;
  private final int capacityBytes;
  private final Map<RequestId, RowSlot> places = new ConcurrentHashMap<>();
  private final Map<Integer, Tenant> tenants = new HashMap<>();
  private final TreeSet<Tenant> byBytes =
      new TreeSet<>(
          Comparator.comparingLong((Tenant tenant) -> -tenant.bytes)
              .thenComparingInt(tenant -> tenant.id));

  /** All rows, oldest first. */
  private final Map<RequestRow.Key, Row> rows = new LinkedHashMap<>();

  /** Requests of the entry that is being applied, by tenant. */
  private final Map<Integer, List<AppliedRequest>> added = new TreeMap<>();

  private final Map<RequestId, AppliedRequest> addedById = new HashMap<>();
  private @Nullable Row newest;
  private long bytes;

  /** A request's row and its index in that row. */
  private record RowSlot(RequestRow.Key row, int number) {}

  private record Row(
      RequestRow.Key key, long stampMs, long steadyMs, int bytes, List<RequestId> requestIds) {}

  private static final class Tenant {
    final int id;
    final Deque<Row> rows = new ArrayDeque<>();
    long bytes;

    Tenant(int id) {
      this.id = id;
    }
  }

  DeduplicationTable(MvccStore store, KeyWriter writer) {
    this(store, writer, Limits.MAX_DEDUPLICATION_BYTES);
  }

  DeduplicationTable(MvccStore store, KeyWriter writer, int capacityBytes) {
    this.store = store;
    this.writer = writer;
    this.capacityBytes = capacityBytes;
    load();
  }

  /** Indexes the records in write order; the store sorts them by tenant. */
  private void load() {
    List<Row> found = new ArrayList<>();
    StoreKeys.forEachOwn(
        store,
        StoreKeys.REQUESTS,
        record -> found.add(row(RequestRow.read(record.key(), record.version().value()))));
    found.sort(
        Comparator.comparingLong((Row row) -> row.key().index())
            .thenComparingInt(row -> row.key().tenantId())
            .thenComparingInt(row -> row.key().part()));
    found.forEach(this::index);
  }

  private static Row row(RequestRow row) {
    return new Row(
        row.key(),
        row.stampMs(),
        row.steadyMs(),
        row.bytes(),
        row.requests().stream().map(AppliedRequest::requestId).toList());
  }

  int count() {
    return places.size();
  }

  /** Whether a request of an earlier entry was applied. For any thread. */
  boolean has(RequestId requestId) {
    return places.containsKey(requestId);
  }

  /** The applied request with this id; null when the table does not have it. */
  @Nullable AppliedRequest find(int tenantId, RequestId requestId) {
    AppliedRequest fresh = addedById.get(requestId);
    if (fresh != null) {
      return fresh;
    }
    RowSlot place = places.get(requestId);
    if (place == null || place.row().tenantId() != tenantId) {
      return null;
    }
    RequestRow row = RequestRow.read(place.row().storeKey(), stored(place.row()).value());
    return row.requests().get(place.number());
  }

  private Version stored(RequestRow.Key key) {
    Version version = writer.present(key.storeKey());
    if (version == null) {
      throw new IllegalStateException("no deduplication record at " + key);
    }
    return version;
  }

  /** Adds a request that {@link #find} did not find. */
  void add(int tenantId, RequestId requestId, long fingerprint, Outcome outcome) {
    AppliedRequest request = AppliedRequest.of(requestId, fingerprint, outcome);
    added.computeIfAbsent(tenantId, id -> new ArrayList<>()).add(request);
    addedById.put(requestId, request);
  }

  /** Whether the entry added requests, so that {@link #write} is to be called. */
  boolean hasAdded() {
    return !added.isEmpty();
  }

  /** Writes the entry's requests, expires old rows and evicts those above the capacity. */
  void write(long index, long stampMs, long revision) {
    long steadyMs = steadyMs(stampMs);
    int written = 0;
    for (Map.Entry<Integer, List<AppliedRequest>> entry : added.entrySet()) {
      int part = 0;
      for (List<AppliedRequest> requests : parts(entry.getValue())) {
        RequestRow.Key key = new RequestRow.Key(entry.getKey(), index, part++);
        RequestRow row = new RequestRow(key, stampMs, steadyMs, requests);
        writer.write(key.storeKey(), null, KeyWriter.next(null, 0, 0, row.value(), revision));
        index(row(row));
        written++;
      }
    }
    added.clear();
    addedById.clear();
    expire(written + EXPIRE_STEP, steadyMs, revision);
    evict(index, revision);
  }

  private long steadyMs(long stampMs) {
    Row before = newest;
    return before == null
        ? 0
        : before.steadyMs() + Math.min(MAX_STEP_MS, stampMs - before.stampMs());
  }

  /** Few requests have large outcomes, so this is nearly always one part. */
  private static List<List<AppliedRequest>> parts(List<AppliedRequest> requests) {
    List<List<AppliedRequest>> parts = new ArrayList<>();
    List<AppliedRequest> part = new ArrayList<>();
    int bytes = 0;
    for (AppliedRequest request : requests) {
      int size = request.bytes();
      if (bytes + size > ROW_BYTES && !part.isEmpty()) {
        parts.add(part);
        part = new ArrayList<>();
        bytes = 0;
      }
      part.add(request);
      bytes += size;
    }
    parts.add(part);
    return parts;
  }

  private void index(Row row) {
    Tenant tenant = tenants.computeIfAbsent(row.key().tenantId(), Tenant::new);
    int number = 0;
    for (RequestId requestId : row.requestIds()) {
      places.put(requestId, new RowSlot(row.key(), number++));
    }
    byBytes.remove(tenant);
    tenant.rows.addLast(row);
    tenant.bytes += row.bytes();
    byBytes.add(tenant);
    rows.put(row.key(), row);
    newest = row;
    bytes += row.bytes();
  }

  /**
   * Replaces the outcomes that were recorded after a revision by {@code OUTCOME_UNKNOWN}. Their
   * requests stay, so that a retry is not applied again.
   */
  void forgetOutcomesAfter(long certainUpTo, long revision) {
    List<Row> kept =
        rows.values().stream().map(row -> withCertainOutcomes(row, certainUpTo, revision)).toList();
    // The sizes have changed, and eviction must go by the same ones as after a restart.
    rows.clear();
    tenants.clear();
    byBytes.clear();
    bytes = 0;
    kept.forEach(this::index);
  }

  private Row withCertainOutcomes(Row row, long certainUpTo, long revision) {
    byte[] storeKey = row.key().storeKey();
    Version version = stored(row.key());
    if (version.modRevision() <= certainUpTo) {
      return row;
    }
    Outcome unknown = new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);
    List<AppliedRequest> requests =
        RequestRow.read(storeKey, version.value()).requests().stream()
            .map(request -> AppliedRequest.of(request.requestId(), request.fingerprint(), unknown))
            .toList();
    RequestRow next = new RequestRow(row.key(), row.stampMs(), row.steadyMs(), requests);
    writer.write(storeKey, version, KeyWriter.next(version, 0, 0, next.value(), revision));
    return row(next);
  }

  /** Removes rows of one tenant; returns how many. */
  int removeTenant(int tenantId, int most, long revision) {
    int count = 0;
    for (Tenant tenant = tenants.get(tenantId); tenant != null && count < most; count++) {
      remove(tenant.rows.getFirst(), revision);
      tenant = tenants.get(tenantId);
    }
    if (count > 0) {
      // The newest row holds the table's time, and a restart sees only the remaining rows.
      newest = null;
      rows.values().forEach(row -> newest = row);
    }
    return count;
  }

  /** Whether a tenant has requests here, those of the current entry included. */
  boolean has(int tenantId) {
    return tenants.containsKey(tenantId) || added.containsKey(tenantId);
  }

  private void expire(int most, long steadyMs, long revision) {
    for (int i = 0; i < most && !rows.isEmpty(); i++) {
      Row oldest = rows.values().iterator().next();
      if (oldest.steadyMs() + Limits.DEDUPLICATION_RETENTION_MS > steadyMs) {
        return;
      }
      remove(oldest, revision);
    }
  }

  /**
   * Never evicts the current entry's rows: they hold the table's time, and a key is written only
   * once per revision.
   */
  private void evict(long index, long revision) {
    while (bytes > capacityBytes) {
      Row oldestOfMost = byBytes.first().rows.getFirst();
      if (oldestOfMost.key().index() == index) {
        return;
      }
      remove(oldestOfMost, revision);
    }
  }

  /** Removes its tenant's oldest row. */
  private void remove(Row row, long revision) {
    Tenant tenant = tenants.get(row.key().tenantId());
    if (tenant == null || !tenant.rows.removeFirst().key().equals(row.key())) {
      throw new IllegalStateException("not the oldest of its tenant: " + row.key());
    }
    rows.remove(row.key());
    byBytes.remove(tenant);
    tenant.bytes -= row.bytes();
    if (tenant.rows.isEmpty()) {
      tenants.remove(tenant.id);
    } else {
      byBytes.add(tenant);
    }
    bytes -= row.bytes();
    row.requestIds().forEach(places::remove);
    writer.delete(row.key().storeKey(), revision);
  }
}
