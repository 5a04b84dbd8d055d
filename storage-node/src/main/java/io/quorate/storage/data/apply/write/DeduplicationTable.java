package io.quorate.storage.data.apply.write;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.RequestRow.AppliedRequest;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.write.RequestRows.Header;
import io.quorate.storage.data.apply.write.RequestRows.TenantQueue;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Deduplication table: outcomes of idempotent writes by request id, returned on retries.
 *
 * <p>It is part of the replicated state: each log entry writes one of the {@link RequestRows} per
 * tenant, which checksums and snapshots cover. {@link RequestRetention} decides how long they stay.
 * It replaces {@link LegacyEviction} at the first entry that keeps request ids and adds one, and
 * the version of the newest row records that. So a later leader with an outdated catalog can't
 * bring the eviction back.
 *
 * <p>On the apply thread, unless a method says otherwise.
 */
public final class DeduplicationTable {
  /** Rows that one entry expires at most, in addition to as many as it adds. */
  private static final int EXPIRE_STEP = 4;

  private static final Comparator<KeyRange> BY_BOUNDS =
      Comparator.comparing(KeyRange::start, Arrays::compareUnsigned)
          .thenComparing(KeyRange::end, Arrays::compareUnsigned);

  private final MvccStore store;
  private final KeyWriter writer;
  private final RequestRows rows;
  private final RequestRetention retention;
  private final LegacyEviction legacy;

  /** Requests of the entry that is being applied, by tenant. */
  private final Map<Integer, List<AppliedRequest>> added = new TreeMap<>();

  private final Map<RequestId, AppliedRequest> addedById = new HashMap<>();

  /** How many rows the current entry was told to expire. */
  private int expiryRows;

  /** The number of request ids, and the memory of their index. */
  public record Size(long ids, long indexBytes) {}

  /**
   * Opens the table of a store.
   *
   * @param capacityBytes of each tenant's large responses, and of the whole table for {@link
   *     LegacyEviction}
   */
  public DeduplicationTable(MvccStore store, KeyWriter writer, int capacityBytes) {
    this.store = store;
    this.writer = writer;
    this.rows = new RequestRows(store, writer);
    this.retention = new RequestRetention(rows, capacityBytes);
    this.legacy = new LegacyEviction(rows, capacityBytes);
  }

  /** For any thread. */
  public long count() {
    return rows.queues().stream().mapToLong(queue -> queue.ids.size()).sum();
  }

  /** For any thread. */
  public long indexBytes() {
    return rows.indexBytes();
  }

  /** The size of a tenant's requests, with those from other groups. For any thread. */
  public Size sizeOf(int tenantId) {
    Size own = sizeOfQueue(tenantId);
    Size imported = sizeOfQueue(importedOf(tenantId));
    return new Size(own.ids() + imported.ids(), own.indexBytes() + imported.indexBytes());
  }

  private Size sizeOfQueue(int tenantId) {
    TenantQueue queue = rows.of(tenantId);
    return queue == null ? new Size(0, 0) : new Size(queue.ids.size(), queue.ids.bytes());
  }

  /** The memory of the large indexes by tenant, imported ones included. For any thread. */
  public Map<Integer, Long> largeIndexBytes() {
    Map<Integer, Long> byTenant = new HashMap<>();
    rows.largeIndexBytes()
        .forEach((id, bytes) -> byTenant.merge(id & Integer.MAX_VALUE, bytes, Long::sum));
    return byTenant;
  }

  /** The lowest age at which a response was recently dropped. For any thread. */
  public long responseRetentionMs(long nowMs) {
    return retention.responseRetentionMs(nowMs);
  }

  /** The ranges of rows that may have a request, which are usually none. For any thread. */
  public List<KeyRange> candidates(int tenantId, RequestId requestId) {
    List<KeyRange> own = rows.candidates(tenantId, requestId);
    List<KeyRange> imported = rows.candidates(importedOf(tenantId), requestId);
    if (imported.isEmpty()) {
      return own;
    }
    List<KeyRange> all = new ArrayList<>(own);
    all.addAll(imported);
    return all;
  }

  /** The applied request with this id; null when the table does not have it. */
  public @Nullable AppliedRequest find(int tenantId, RequestId requestId) {
    AppliedRequest fresh = addedById.get(requestId);
    if (fresh != null) {
      return fresh;
    }
    for (KeyRange range : candidates(tenantId, requestId)) {
      AppliedRequest found = RequestRow.find(requestId, range, this::read);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Reads rows, and charges the current command for them. */
  private List<MvccStore.KeyVersion> read(KeyRange range, int limit) {
    List<MvccStore.KeyVersion> found = store.latest(range.start(), range.end(), limit);
    found.forEach(row -> writer.meter().add(row.key(), row.version().value().length));
    return found;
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
   * The id under which a tenant's requests from other groups are stored. They have their own limit
   * for large responses, so that a move does not drop the tenant's newer ones.
   */
  public static int importedOf(int tenantId) {
    return tenantId | Integer.MIN_VALUE;
  }

  /**
   * Adds the requests that another group has applied, and that the table lacks. After earlier moves
   * it has most of them, in rows of thousands, so each range of rows is read only once.
   *
   * <p>An imported request that is past its ten minutes counts as missing, because the client may
   * have used its id again, and the next move would not copy it.
   */
  public void addImported(int tenantId, List<AppliedRequest> requests, long stampMs) {
    Map<RequestId, AppliedRequest> missing = new LinkedHashMap<>();
    Set<KeyRange> ranges = new TreeSet<>(BY_BOUNDS);
    for (AppliedRequest request : requests) {
      if (!addedById.containsKey(request.requestId())) {
        missing.putIfAbsent(request.requestId(), request);
        ranges.addAll(candidates(tenantId, request.requestId()));
      }
    }
    for (KeyRange range : ranges) {
      StoreKeys.forEach(
          store,
          range.start(),
          range.end(),
          row ->
              RequestRow.read(row).requests().stream()
                  .filter(had -> had.expiresAtMs() == 0 || had.expiresAtMs() > stampMs)
                  .forEach(had -> missing.remove(had.requestId())));
    }
    missing.values().forEach(request -> add(importedOf(tenantId), request));
  }

  /** Adds a request that {@link #find} did not find. */
  public void add(int tenantId, RequestId requestId, long fingerprint, Outcome outcome) {
    add(tenantId, AppliedRequest.of(requestId, fingerprint, outcome));
  }

  private void add(int tenantId, AppliedRequest request) {
    added.computeIfAbsent(tenantId, id -> new ArrayList<>()).add(request);
    addedById.put(request.requestId(), request);
  }

  private boolean keepsIds() {
    Header newest = rows.newest();
    return newest != null && newest.steadyMs() == RequestRow.NO_STEADY_TIME;
  }

  /** The group time at which rows wait for {@link #expire}, or {@link ExpirationIndex#NEVER}. */
  public long nextExpiryMs() {
    return keepsIds() ? retention.nextSweepMs() : ExpirationIndex.NEVER;
  }

  /** Lets the current entry delete expired rows, even if it adds none. */
  public void expire(int mostRows, long stampMs) {
    if (keepsIds() && retention.hasExpired(stampMs)) {
      expiryRows = mostRows;
    }
  }

  /** Whether the current entry changes the table, so that {@link #write} is to be called. */
  public boolean hasChanges() {
    return !added.isEmpty() || expiryRows > 0;
  }

  /**
   * Writes the entry's requests, and gives up old ones.
   *
   * @param entryKeepsIds whether the entry says that all replicas have {@link RequestRetention}
   */
  public void write(long index, long stampMs, boolean entryKeepsIds, long revision) {
    boolean keepsIds = entryKeepsIds || keepsIds();
    long steadyMs = keepsIds ? RequestRow.NO_STEADY_TIME : legacy.steadyMs(stampMs);
    int mostRows = EXPIRE_STEP + expiryRows;
    for (Map.Entry<Integer, List<AppliedRequest>> entry : added.entrySet()) {
      int part = 0;
      for (List<AppliedRequest> requests : RequestRow.parts(entry.getValue())) {
        RequestRow.Key key = new RequestRow.Key(entry.getKey(), index, part++);
        rows.append(new RequestRow(key, stampMs, steadyMs, requests), revision);
        mostRows++;
      }
    }
    if (keepsIds) {
      retention.expire(mostRows, stampMs, revision);
      for (int tenantId : added.keySet()) {
        retention.limitResponses(Objects.requireNonNull(rows.of(tenantId)), revision);
      }
    } else {
      legacy.expire(mostRows, steadyMs, revision);
      legacy.evict(index, revision);
    }
    added.clear();
    addedById.clear();
    expiryRows = 0;
  }

  /**
   * Replaces the outcomes that were recorded after a revision by {@code OUTCOME_UNKNOWN}. Their
   * requests stay, so that a retry is not applied again.
   */
  public void forgetOutcomesAfter(long certainUpTo, long revision) {
    StoreKeys.forEachOwn(
        store,
        StoreKeys.REQUESTS,
        stored -> {
          if (stored.version().modRevision() > certainUpTo) {
            RequestRow row = RequestRow.read(stored);
            rows.replace(row, row.withoutOutcomes(any -> true), revision);
          }
        });
  }

  /** Starts a step of an erasure. Earlier releases have a small table, and take only one step. */
  ReadErasure eraseReads(long revision) {
    return new ReadErasure(rows, stepBytes(), revision);
  }

  private long stepBytes() {
    return keepsIds() ? RequestRetention.STEP_BYTES : Long.MAX_VALUE;
  }

  /** Removes rows of one tenant; returns how many. */
  int removeTenant(int tenantId, int most, long revision) {
    long mostBytes = stepBytes();
    int count = 0;
    long bytes = 0;
    for (TenantQueue queue = rows.of(tenantId);
        queue != null && count < most && bytes < mostBytes;
        queue = rows.of(tenantId)) {
      bytes += rows.removeOldest(queue, revision);
      count++;
    }
    return count;
  }

  /** Whether a tenant has requests here, those of the current entry included. */
  boolean has(int tenantId) {
    return rows.of(tenantId) != null || added.containsKey(tenantId);
  }

  /** Frees the index. No entry may be applied afterwards. */
  public void close() {
    rows.close();
  }
}
