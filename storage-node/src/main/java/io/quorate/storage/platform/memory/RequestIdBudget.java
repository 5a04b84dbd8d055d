package io.quorate.storage.platform.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The direct memory that the indexes of request ids may take in all groups of a node.
 *
 * <p>An id can't be evicted, so a leader rejects new ones instead. Tenants share the limit by
 * dynamic thresholds, as the accounts of the {@link MemoryBudget} do: a lone tenant can take eight
 * ninths, and many busy tenants get equal shares. Thread-safe and lock-free.
 */
public final class RequestIdBudget {
  /** A tenant may have this many ids in a group, whatever the other tenants hold. */
  public static final int GUARANTEED_IDS = 10_000;

  private static final int SHARE_FACTOR = 8;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public RequestIdBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Records that an index has grown, or with a negative number, that it has shrunk. */
  public void add(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  /** Whether a tenant that has this many ids and bytes in a group may add an id. */
  public boolean admits(long tenantIds, long tenantBytes) {
    return tenantIds < GUARANTEED_IDS
        || tenantBytes < SHARE_FACTOR * (limitBytes - usedBytes.get());
  }

  /**
   * Whether a move may copy more ids to this node. A move may exceed the limit by a quarter,
   * because it may be meant to relieve the node, which often has the source's ids too.
   */
  public boolean admitsMove() {
    return usedBytes.get() < limitBytes + limitBytes / 4;
  }
}
