package io.quorate.storage.data.apply.write;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.MvccStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A group's leases: one record each in the store, ordered by expiration time in memory.
 *
 * <p>Keep-alives are the most frequent operation and must cost one small write. So the order is not
 * persisted: it is rebuilt from the records at start.
 *
 * <p>Revocation and expiry delete a lease's keys at the same revision, up to a bound. A lease with
 * more keys is <i>ending</i>: no longer visible, while further steps delete the rest. On the apply
 * thread.
 */
public final class LeaseTable {
  /** A suspended tenant's short leases must not keep its group busy. */
  private static final long LEAST_EXTENSION_MS = 60_000;

  private final MvccStore store;
  private final KeyWriter writer;
  private final int capacity;
  private final Map<Name, LeaseRow> leases = new HashMap<>();

  /** By tenant; read by any thread. */
  private final Map<Integer, Integer> counts = new ConcurrentHashMap<>();

  /**
   * Leases by expiration time; ending leases come first, since they are already due. It lacks the
   * leases of paused tenants, and pinned ones.
   */
  private final TreeSet<LeaseRow> byExpiry =
      new TreeSet<>(
          Comparator.comparingLong(LeaseTable::expiryOf)
              .thenComparingInt(LeaseRow::tenantId)
              .thenComparingLong(LeaseRow::leaseId));

  /** How many intents depend on a lease. It is neither revoked nor expired meanwhile. */
  private final Map<Name, Integer> pins = new HashMap<>();

  /** The size of {@code leases}; read by any thread. */
  private volatile int total;

  private record Name(int tenantId, long leaseId) {
    static Name of(LeaseRow lease) {
      return new Name(lease.tenantId(), lease.leaseId());
    }
  }

  /** The numbers of leases and keys that one expiry step processed. */
  public record Ended(int leases, int keys) {}

  /**
   * Reads the leases of a store.
   *
   * @param capacity the maximum number of leases per tenant
   */
  public LeaseTable(MvccStore store, KeyWriter writer, int capacity) {
    this.store = store;
    this.writer = writer;
    this.capacity = capacity;
    StoreKeys.forEachOwn(
        store,
        StoreKeys.LEASES,
        record -> index(LeaseRow.read(record.key(), record.version().value())));
  }

  private static long expiryOf(LeaseRow lease) {
    return lease.isDraining() ? 0 : lease.expiresAtMs();
  }

  /** The number of leases that a tenant has. For any thread. */
  public int count(int tenantId) {
    return counts.getOrDefault(tenantId, 0);
  }

  /** The number of leases of all tenants. For any thread. */
  public int count() {
    return total;
  }

  /** The time at which the next lease expires, {@link ExpirationIndex#NEVER} when there is none. */
  public long firstMs() {
    return byExpiry.isEmpty() ? ExpirationIndex.NEVER : expiryOf(byExpiry.first());
  }

  /** Why a key of that shard cannot have that lifetime; null when it can. */
  public @Nullable ErrorCode refusal(int tenantId, int shard, Lifetime lifetime) {
    long leaseId = lifetime.leaseId();
    boolean isFit =
        leaseId == 0 || (LeaseIds.takes(leaseId, shard) && live(tenantId, leaseId) != null);
    return isFit ? null : ErrorCode.LEASE_NOT_FOUND;
  }

  private @Nullable LeaseRow live(int tenantId, long leaseId) {
    LeaseRow lease = leases.get(new Name(tenantId, leaseId));
    return lease == null || lease.isDraining() ? null : lease;
  }

  /**
   * Grants, renews or revokes a lease. Every outcome but a rejection consumes the revision.
   *
   * @param revision the next revision
   */
  public Outcome apply(Operation.OfLease operation, long stampMs, long revision) {
    LeaseRow lease = live(operation.tenantId(), operation.leaseId());
    Outcome notFound = new Outcome.Refused(ErrorCode.LEASE_NOT_FOUND);
    return switch (operation.kind()) {
      case GRANT_LEASE -> grant((Operation.GrantLease) operation, stampMs, revision);
      case KEEP_LEASE -> lease == null ? notFound : begin(lease, stampMs, revision);
      case REVOKE_LEASE -> lease == null ? notFound : revoke(lease, revision);
      case PUT, DELETE, DELETE_RANGE, TRANSACT, TRANSACT_SHARDS, INGEST, REVISE, IDEMPOTENT ->
          throw new IllegalArgumentException("not an operation of a lease: " + operation.kind());
    };
  }

  /** Whether a lease exists only because its expiry is late, or because it is still ending. */
  public boolean isOverdue(int tenantId, long leaseId, long stampMs) {
    LeaseRow lease = leases.get(new Name(tenantId, leaseId));
    return lease != null && expiryOf(lease) < stampMs;
  }

  /** Keeps a lease from ending until {@link #unpin}. */
  public void pin(int tenantId, long leaseId) {
    Name name = new Name(tenantId, leaseId);
    pins.merge(name, 1, Integer::sum);
    LeaseRow lease = leases.get(name);
    if (lease != null) {
      byExpiry.remove(lease);
    }
  }

  public void unpin(int tenantId, long leaseId) {
    Name name = new Name(tenantId, leaseId);
    pins.computeIfPresent(name, (pinned, count) -> count == 1 ? null : count - 1);
    LeaseRow lease = leases.get(name);
    if (lease != null) {
      schedule(lease);
    }
  }

  private void schedule(LeaseRow lease) {
    if (!writer.moves().of(lease.tenantId()).isPaused() && !pins.containsKey(Name.of(lease))) {
      byExpiry.add(lease);
    }
  }

  private Outcome revoke(LeaseRow lease, long revision) {
    if (pins.containsKey(Name.of(lease))) {
      return new Outcome.Refused(ErrorCode.KEY_LOCKED);
    }
    int keys = end(lease, revision);
    boolean hasMore = leases.containsKey(Name.of(lease));
    return new Outcome.Deleted(revision, keys, hasMore);
  }

  private Outcome grant(Operation.GrantLease grant, long stampMs, long revision) {
    if (leases.containsKey(new Name(grant.tenantId(), grant.leaseId()))) {
      return new Outcome.Refused(ErrorCode.LEASE_EXISTS);
    }
    if (counts.getOrDefault(grant.tenantId(), 0) >= capacity) {
      return new Outcome.Refused(ErrorCode.TOO_MANY_LEASES);
    }
    LeaseRow lease = new LeaseRow(grant.tenantId(), grant.leaseId(), grant.ttlMs(), 0, false);
    return begin(lease, stampMs, revision);
  }

  /** Restarts the lease's TTL. */
  private Outcome begin(LeaseRow lease, long stampMs, long revision) {
    write(lease.until(stampMs + lease.ttlMs()), revision);
    return new Outcome.Leased(revision, lease.ttlMs());
  }

  /**
   * Expires due leases and continues with ending ones. The first lease always gets a full deletion
   * step, whatever the limit.
   *
   * @param step its limit is the maximum number of leases; no further lease is started after that
   *     many keys
   */
  public Ended expire(Command.Expire step, long stampMs, long revision) {
    long upToMs = Math.min(step.upToMs(), stampMs);
    int limit = step.limit();
    int ended = 0;
    int keys = 0;
    while (ended < limit
        && keys < limit
        && !byExpiry.isEmpty()
        && expiryOf(byExpiry.first()) <= upToMs) {
      LeaseRow lease = byExpiry.first();
      ended++;
      if (!lease.isDraining() && step.spared().contains(lease.tenantId())) {
        write(lease.until(stampMs + Math.max(lease.ttlMs(), LEAST_EXTENSION_MS)), revision);
        continue;
      }
      keys += end(lease, revision);
      if (leases.containsKey(Name.of(lease))) {
        // The lease has more keys than one step deletes; the next step continues at a new revision.
        break;
      }
    }
    return new Ended(ended, keys);
  }

  /** Removes up to {@code limit} leases of a tenant that has no keys left; returns how many. */
  int endAll(int tenantId, int limit, long revision) {
    List<LeaseRow> ended =
        byExpiry.stream().filter(lease -> lease.tenantId() == tenantId).limit(limit).toList();
    ended.forEach(lease -> remove(lease, revision));
    return ended.size();
  }

  /** A tenant's leases by id. */
  public SortedMap<Long, LeaseRow> of(int tenantId) {
    SortedMap<Long, LeaseRow> found = new TreeMap<>();
    StoreKeys.forEach(
        store,
        LeaseRow.storeKey(tenantId, 0),
        LeaseRow.endOf(tenantId),
        row -> {
          LeaseRow lease = LeaseRow.read(row.key(), row.version().value());
          found.put(lease.leaseId(), lease);
        });
    return found;
  }

  /** Stops the expiry of a tenant's leases. */
  public void pause(int tenantId) {
    of(tenantId).values().forEach(byExpiry::remove);
  }

  /** Replaces the leases of a tenant that is no longer paused. It deletes no keys. */
  public void resume(int tenantId, SortedMap<Long, LeaseRow> wanted, long revision) {
    of(tenantId).values().stream()
        .filter(lease -> !wanted.containsKey(lease.leaseId()))
        .forEach(lease -> remove(lease, revision));
    for (LeaseRow lease : wanted.values()) {
      if (lease.equals(leases.get(Name.of(lease)))) {
        schedule(lease);
      } else {
        write(lease, revision);
      }
    }
  }

  /** Deletes one step of the lease's keys, and the lease itself with the last of them. */
  private int end(LeaseRow lease, long revision) {
    byte[] start = LeaseRow.keyRows(lease.tenantId(), lease.leaseId());

    // Fetch one row more than the limit, to detect whether any remain.
    List<byte[]> rows =
        writer.moves().visibleRows(lease.tenantId(), start, Limits.MAX_DELETE_STEP + 1);
    int count = Math.min(rows.size(), Limits.MAX_DELETE_STEP);
    for (byte[] row : rows.subList(0, count)) {
      LeaseKey key = LeaseRow.keyOf(row);
      writer.delete(StoreKeys.of(lease.tenantId(), key.shard(), key.key()), revision);
    }
    if (rows.size() == count) {
      remove(lease, revision);
    } else if (!lease.isDraining()) {
      write(
          new LeaseRow(lease.tenantId(), lease.leaseId(), lease.ttlMs(), lease.expiresAtMs(), true),
          revision);
    }
    return count;
  }

  private void write(LeaseRow lease, long revision) {
    writer.put(lease.storeKey(), lease.value(), revision);
    index(lease);
  }

  private void index(LeaseRow lease) {
    LeaseRow before = leases.put(Name.of(lease), lease);
    if (before == null) {
      counts.merge(lease.tenantId(), 1, Integer::sum);
      total = leases.size();
    } else {
      byExpiry.remove(before);
    }
    schedule(lease);
  }

  private void remove(LeaseRow lease, long revision) {
    writer.delete(lease.storeKey(), revision);
    leases.remove(Name.of(lease));
    total = leases.size();
    byExpiry.remove(lease);
    counts.computeIfPresent(lease.tenantId(), (id, count) -> count == 1 ? null : count - 1);
  }
}
