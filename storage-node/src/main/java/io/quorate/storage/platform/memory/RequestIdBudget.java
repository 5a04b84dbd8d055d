package io.quorate.storage.platform.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The direct memory that the indexes of request ids may take in all groups of a node.
 *
 * <p>An id can't be evicted, so a leader rejects new ones instead. Tenants share the limit by
 * dynamic thresholds, as the accounts of the {@link MemoryBudget} do: a lone tenant can take eight
 * ninths, and many busy tenants get equal shares. What a tenant holds above its share, as after a
 * move, does not lower the shares of the others.
 *
 * <p>Shares, moves and the guaranteed ids can take the total above the limit, so each of them has a
 * {@link Ceiling}. Thread-safe.
 */
public final class RequestIdBudget {
  /** A tenant may have this many ids in a group, unless the node is at its ceiling. */
  public static final int GUARANTEED_IDS = 10_000;

  /**
   * The total at which one way to add ids ends, in the order in which a growing total meets them.
   */
  private enum Ceiling {
    /** A move may be meant to relieve the node, which often has the source's ids too. */
    MOVES(1.25),

    /**
     * Until then, a tenant below its fair share adds ids although others have used up the limit.
     */
    SHARES(1.375),

    /** By default, this is three quarters of the JVM's direct memory. */
    GUARANTEED(1.5);

    final double timesLimit;

    Ceiling(double timesLimit) {
      this.timesLimit = timesLimit;
    }
  }

  /** A tenant may grow while it has less than this many times the bytes that are still free. */
  private static final int SHARE_FACTOR = 8;

  private static final long UNKNOWN = -1;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /** The part of the used bytes whose tenant is known. */
  private final Map<Integer, Long> bytesByTenant = new ConcurrentHashMap<>();

  /** Guarded by this. It is computed only when memory is scarce. */
  private long shareBytes = UNKNOWN;

  public RequestIdBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Records that an index has grown, or with a negative number, that it has shrunk. */
  public synchronized void add(long bytes) {
    usedBytes.addAndGet(bytes);
    shareBytes = UNKNOWN;
  }

  /** Records that this many more of the used bytes are a tenant's, or fewer if it is negative. */
  public synchronized void attribute(int tenantId, long bytes) {
    bytesByTenant.merge(tenantId, bytes, (had, more) -> had + more == 0 ? null : had + more);
    shareBytes = UNKNOWN;
  }

  /** Whether a tenant that has this many ids and bytes in a group may add an id. */
  public boolean admits(int tenantId, long idsInGroup, long bytesInGroup) {
    if (idsInGroup < GUARANTEED_IDS) {
      return isBelow(Ceiling.GUARANTEED);
    }
    long bytes = Math.max(bytesInGroup, bytesByTenant.getOrDefault(tenantId, 0L));
    long freeBytes = limitBytes - usedBytes.get();
    return bytes < SHARE_FACTOR * freeBytes || (hasShares() && bytes < share());
  }

  /** Whether any tenant may exceed its guaranteed ids. */
  public boolean hasShares() {
    return isBelow(Ceiling.SHARES);
  }

  /** The dynamic threshold that would hold if no tenant were above it (max-min fairness). */
  private synchronized long share() {
    if (shareBytes == UNKNOWN) {
      long[] sizes = bytesByTenant.values().stream().mapToLong(Long::longValue).sorted().toArray();
      long free = limitBytes - usedBytes.get();
      long above = 0;
      for (int i = sizes.length - 1; i >= 0 && sizes[i] >= threshold(free, above); i--) {
        free += sizes[i];
        above++;
      }
      shareBytes = Math.max(0, threshold(free, above));
    }
    return shareBytes;
  }

  /** The size at which each of several growing tenants stops, if they divide these bytes. */
  private static long threshold(long bytes, long tenants) {
    return SHARE_FACTOR * bytes / (1 + SHARE_FACTOR * tenants);
  }

  /** Whether a move may copy more ids to this node. */
  public boolean admitsMove() {
    return isBelow(Ceiling.MOVES);
  }

  private boolean isBelow(Ceiling ceiling) {
    return usedBytes.get() < (long) (ceiling.timesLimit * (double) limitBytes);
  }
}
