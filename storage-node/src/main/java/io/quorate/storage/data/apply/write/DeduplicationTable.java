package io.quorate.storage.data.apply.write;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.RequestRow.AppliedRequest;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deduplication table: outcomes of idempotent writes by request id, returned on retries.
 *
 * <p>It is part of the replicated state: each log entry writes one record per tenant to the store,
 * covered by checksums and snapshots, and the {@link RequestIndex} is rebuilt from the records at
 * start. The heap holds only each tenant's oldest and newest record; the store has the others in
 * order. Records expire after ten minutes. Above its capacity the table evicts the oldest record of
 * the tenant with the most bytes, so that no tenant shortens the retention of others.
 *
 * <p>The table keeps its own time, so that a jump in group time cannot expire everything at once.
 * That time advances by at most a second from one entry with requests to the next: it may run
 * slower than the clocks, never faster. Runs on the apply thread, except {@link #has(RequestId)}.
 */
public final class DeduplicationTable {
  /** Size at which an entry's requests are split into another record. */
  private static final int ROW_BYTES = 256 << 10;

  /** More rows than one tenant can have from one entry. */
  private static final int MAX_PARTS = Limits.MAX_FRAME_OPERATIONS;

  private static final long MAX_STEP_MS = 1_000;

  /** Rows that one entry expires at most, in addition to as many as it adds. */
  private static final int EXPIRE_STEP = 4;

  private final MvccStore store;
  private final KeyWriter writer;
  private final int capacityBytes;
  private final RequestIndex ids = new RequestIndex();
  private final Map<Integer, Tenant> tenants = new HashMap<>();
  private final TreeSet<Tenant> byBytes =
      new TreeSet<>(
          Comparator.comparingLong((Tenant tenant) -> -tenant.bytes)
              .thenComparingInt(tenant -> tenant.id));

  /** Tenants by their oldest row, in write order. */
  private final TreeSet<Tenant> byAge =
      new TreeSet<>(
          Comparator.comparingLong((Tenant tenant) -> tenant.oldest.key().index())
              .thenComparingInt(tenant -> tenant.id));

  /** Requests of the entry that is being applied, by tenant. */
  private final Map<Integer, List<AppliedRequest>> added = new TreeMap<>();

  private final Map<RequestId, AppliedRequest> addedById = new HashMap<>();
  private @Nullable Row newest;
  private long bytes;

  /** A row without its requests. */
  private record Row(RequestRow.Key key, long stampMs, long steadyMs) {
    static Row of(RequestRow row) {
      return new Row(row.key(), row.stampMs(), row.steadyMs());
    }
  }

  /** A tenant that has rows. */
  private static final class Tenant {
    final int id;
    Row oldest;
    Row newest;
    long bytes;

    Tenant(Row first) {
      this.id = first.key().tenantId();
      this.oldest = first;
      this.newest = first;
    }
  }

  public DeduplicationTable(MvccStore store, KeyWriter writer, int capacityBytes) {
    this.store = store;
    this.writer = writer;
    this.capacityBytes = capacityBytes;
    StoreKeys.forEachOwn(
        store,
        StoreKeys.REQUESTS,
        record -> index(RequestRow.read(record.key(), record.version().value())));
  }

  int count() {
    return ids.size();
  }

  /**
   * Whether a request of an earlier entry was applied. It compares 64-bit hashes, which is exact
   * enough for admission control; the state depends on {@link #find} only. For any thread.
   */
  public boolean has(RequestId requestId) {
    return ids.contains(requestId);
  }

  /** The applied request with this id; null when the table does not have it. */
  public @Nullable AppliedRequest find(int tenantId, RequestId requestId) {
    AppliedRequest fresh = addedById.get(requestId);
    if (fresh != null) {
      return fresh;
    }
    return ids.find(
        requestId,
        bits ->
            requestsAt(tenantId, bits).stream()
                .filter(request -> request.requestId().equals(requestId))
                .findFirst()
                .orElse(null));
  }

  /** What a retry of a request gets; null when the table does not have the request. */
  public @Nullable Outcome outcomeOf(int tenantId, RequestId requestId, long fingerprint) {
    AppliedRequest first = find(tenantId, requestId);
    if (first == null) {
      return null;
    }
    return first.fingerprint() == fingerprint
        ? first.outcome()
        : new Outcome.Refused(ErrorCode.IDEMPOTENCY_KEY_REUSED);
  }

  /** Whether retries must get this outcome too; a transient rejection may succeed on retry. */
  public static boolean isFinal(Outcome outcome) {
    return !(outcome instanceof Outcome.Refused)
        && !(outcome instanceof Outcome.StepRefused refused && refused.code().retryable());
  }

  /**
   * The id under which a tenant's requests from other groups are stored. They have their own share
   * of the capacity, so that a move does not evict the tenant's newer requests.
   */
  public static int importedOf(int tenantId) {
    return tenantId | Integer.MIN_VALUE;
  }

  /**
   * Adds the requests that another group has applied, and that the table lacks. After earlier moves
   * it has most of them, in rows of thousands, so each row is read only once.
   */
  public void addImported(int tenantId, List<AppliedRequest> requests) {
    Map<RequestId, AppliedRequest> missing = new LinkedHashMap<>();
    Set<Integer> entries = new TreeSet<>();
    for (AppliedRequest request : requests) {
      if (!addedById.containsKey(request.requestId())) {
        missing.putIfAbsent(request.requestId(), request);
        ids.forEachCandidate(request.requestId(), entries::add);
      }
    }
    for (int bits : entries) {
      requestsAt(tenantId, bits).forEach(known -> missing.remove(known.requestId()));
    }
    missing.values().forEach(request -> add(importedOf(tenantId), request));
  }

  /** A tenant's own and imported requests of the log entries whose index has these low 32 bits. */
  private List<AppliedRequest> requestsAt(int tenantId, int indexBits) {
    List<AppliedRequest> requests = new ArrayList<>();
    collect(tenants.get(tenantId), indexBits, requests);
    collect(tenants.get(importedOf(tenantId)), indexBits, requests);
    return requests;
  }

  private void collect(@Nullable Tenant tenant, int indexBits, List<AppliedRequest> requests) {
    if (tenant == null) {
      return;
    }
    long last = tenant.newest.key().index();
    for (long index = last - Integer.toUnsignedLong((int) last - indexBits);
        index >= tenant.oldest.key().index();
        index -= 1L << Integer.SIZE) {
      byte[] start = new RequestRow.Key(tenant.id, index, 0).storeKey();
      byte[] end = new RequestRow.Key(tenant.id, index + 1, 0).storeKey();
      for (byte[] storeKey : store.latestKeys(start, end, MAX_PARTS)) {
        requests.addAll(RequestRow.read(storeKey, stored(storeKey).value()).requests());
      }
    }
  }

  private Version stored(byte[] storeKey) {
    Version version = writer.present(storeKey);
    if (version == null) {
      throw new IllegalStateException(
          "no deduplication record at " + HexFormat.of().formatHex(storeKey));
    }
    return version;
  }

  /** Adds a request that {@link #find} did not find. */
  public void add(int tenantId, RequestId requestId, long fingerprint, Outcome outcome) {
    add(tenantId, AppliedRequest.of(requestId, fingerprint, outcome));
  }

  private void add(int tenantId, AppliedRequest request) {
    added.computeIfAbsent(tenantId, id -> new ArrayList<>()).add(request);
    addedById.put(request.requestId(), request);
  }

  /** Whether the entry added requests, so that {@link #write} is to be called. */
  public boolean hasAdded() {
    return !added.isEmpty();
  }

  /** Writes the entry's requests, expires old rows and evicts those above the capacity. */
  public void write(long index, long stampMs, long revision) {
    long steadyMs = steadyMs(stampMs);
    int written = 0;
    for (Map.Entry<Integer, List<AppliedRequest>> entry : added.entrySet()) {
      int part = 0;
      for (List<AppliedRequest> requests : parts(entry.getValue())) {
        RequestRow.Key key = new RequestRow.Key(entry.getKey(), index, part++);
        RequestRow row = new RequestRow(key, stampMs, steadyMs, requests);
        writer.write(key.storeKey(), null, KeyWriter.next(null, 0, 0, row.value(), revision));
        index(row);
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

  /** Adds a row that is newer than the other rows of its tenant. */
  private void index(RequestRow stored) {
    for (AppliedRequest request : stored.requests()) {
      ids.add(request.requestId(), stored.key().index());
    }
    Row row = Row.of(stored);
    Tenant tenant = tenants.get(row.key().tenantId());
    if (tenant == null) {
      tenant = new Tenant(row);
      tenants.put(tenant.id, tenant);
      byAge.add(tenant);
    }
    tenant.newest = row;
    addBytes(tenant, stored.bytes());
    if (newest == null || row.key().index() >= newest.key().index()) {
      newest = row;
    }
  }

  private void addBytes(Tenant tenant, long more) {
    byBytes.remove(tenant);
    tenant.bytes += more;
    byBytes.add(tenant);
    bytes += more;
  }

  /**
   * Replaces the outcomes that were recorded after a revision by {@code OUTCOME_UNKNOWN}. Their
   * requests stay, so that a retry is not applied again.
   */
  public void forgetOutcomesAfter(long certainUpTo, long revision) {
    StoreKeys.forEachOwn(
        store,
        StoreKeys.REQUESTS,
        record -> {
          if (record.version().modRevision() > certainUpTo) {
            forgetOutcomes(record.key(), record.version(), any -> true, revision);
          }
        });
  }

  /** Does the same for a tenant's outcomes up to a group time, if they have keys or values. */
  void forgetReads(int tenantId, long upToMs, long revision) {
    for (int id : List.of(tenantId, importedOf(tenantId))) {
      byte[] start = new RequestRow.Key(id, 0, 0).storeKey();
      byte[] end = new RequestRow.Key(id, Long.MAX_VALUE, 0).storeKey();
      for (List<MvccStore.KeyVersion> next = store.latest(start, end, 1);
          !next.isEmpty();
          next = store.latest(Keys.successor(next.get(0).key()), end, 1)) {
        MvccStore.KeyVersion stored = next.get(0);
        RequestRow row = RequestRow.read(stored.key(), stored.version().value());
        if (row.stampMs() > upToMs) {
          break;
        }
        if (row.requests().stream().anyMatch(DeduplicationTable::hasReads)) {
          forgetOutcomes(stored.key(), stored.version(), DeduplicationTable::hasReads, revision);
        }
      }
    }
  }

  private static boolean hasReads(AppliedRequest request) {
    return request.outcome() instanceof Outcome.Committed committed
        && committed.results().stream().anyMatch(result -> result.bytes() > 0);
  }

  private void forgetOutcomes(
      byte[] storeKey, Version version, Predicate<AppliedRequest> isChosen, long revision) {
    RequestRow row = RequestRow.read(storeKey, version.value());
    Outcome unknown = new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);
    List<AppliedRequest> requests =
        row.requests().stream()
            .map(
                request ->
                    isChosen.test(request)
                        ? AppliedRequest.of(request.requestId(), request.fingerprint(), unknown)
                        : request)
            .toList();
    RequestRow next = new RequestRow(row.key(), row.stampMs(), row.steadyMs(), requests);
    writer.write(storeKey, version, KeyWriter.next(version, 0, 0, next.value(), revision));
    // The size has changed, and eviction must go by the same one as after a restart.
    addBytes(Objects.requireNonNull(tenants.get(row.key().tenantId())), next.bytes() - row.bytes());
  }

  /** Removes rows of one tenant; returns how many. */
  int removeTenant(int tenantId, int most, long revision) {
    int count = 0;
    for (Tenant tenant = tenants.get(tenantId); tenant != null && count < most; count++) {
      removeOldest(tenant, revision);
      tenant = tenants.get(tenantId);
    }
    if (count > 0) {
      // The newest row holds the table's time, and a restart sees only the remaining rows.
      newest =
          byAge.stream()
              .map(tenant -> tenant.newest)
              .max(Comparator.comparingLong(row -> row.key().index()))
              .orElse(null);
    }
    return count;
  }

  /** Whether a tenant has requests here, those of the current entry included. */
  boolean has(int tenantId) {
    return tenants.containsKey(tenantId) || added.containsKey(tenantId);
  }

  private void expire(int most, long steadyMs, long revision) {
    for (int i = 0; i < most && !byAge.isEmpty(); i++) {
      Tenant tenant = byAge.first();
      if (tenant.oldest.steadyMs() + Limits.DEDUPLICATION_RETENTION_MS > steadyMs) {
        return;
      }
      removeOldest(tenant, revision);
    }
  }

  /**
   * Never evicts the current entry's rows: they hold the table's time, and a key is written only
   * once per revision.
   */
  private void evict(long index, long revision) {
    while (bytes > capacityBytes) {
      Tenant largest = byBytes.first();
      if (largest.oldest.key().index() == index) {
        return;
      }
      removeOldest(largest, revision);
    }
  }

  private void removeOldest(Tenant tenant, long revision) {
    RequestRow.Key key = tenant.oldest.key();
    byte[] storeKey = key.storeKey();
    Version version = stored(storeKey);
    RequestRow row = RequestRow.read(storeKey, version.value());
    for (AppliedRequest request : row.requests()) {
      ids.remove(request.requestId(), key.index());
    }
    writer.delete(storeKey, version, revision);
    addBytes(tenant, -row.bytes());
    byAge.remove(tenant);
    if (key.equals(tenant.newest.key())) {
      byBytes.remove(tenant);
      tenants.remove(tenant.id);
    } else {
      byte[] end = new RequestRow.Key(tenant.id, Long.MAX_VALUE, 0).storeKey();
      MvccStore.KeyVersion next = store.latest(storeKey, end, 1).get(0);
      tenant.oldest = Row.of(RequestRow.read(next.key(), next.version().value()));
      byAge.add(tenant);
    }
  }
}
