package io.quorate.storage.data.apply.state;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The revision of each tenant's last change in a group, in memory only. Unlike the history, it
 * lists the changed tenants without reading their keys, and a compaction does not affect it.
 *
 * <p>The apply thread records a change before it is published, and any thread may read. A reader
 * calls {@link #reachesBackTo} last, because that tells whether its other reads were complete.
 */
public final class TenantChanges {
  /** Deleted tenants stay until this many are known, and then all are evicted. */
  static final int MAX_TENANTS = 65_536;

  private final Map<Integer, Last> tenants = new ConcurrentHashMap<>();

  /** All changes after this revision are recorded. */
  private volatile long knownAfter;

  /** Saves the look-up while one tenant writes. */
  private @Nullable Last recent;

  private static final class Last {
    final int tenantId;
    volatile long data;
    volatile long commits;

    Last(int tenantId) {
      this.tenantId = tenantId;
    }
  }

  public TenantChanges(long revision) {
    this.knownAfter = revision;
  }

  /** Records that a row was written or deleted. */
  public void record(byte[] storeKey, long revision) {
    if (!StoreKeys.isOwn(storeKey)) {
      lastOf(StoreKeys.tenantOf(storeKey), revision).data = revision;
      return;
    }
    switch (StoreKeys.shardOf(storeKey)) {
      case StoreKeys.OWNERSHIP, StoreKeys.MOVES ->
          lastOf(StoreKeys.subjectOf(storeKey), revision).data = revision;
      case StoreKeys.COMMIT_RECORDS ->
          lastOf(StoreKeys.subjectOf(storeKey), revision).commits = revision;
      default -> {}
    }
  }

  private Last lastOf(int tenantId, long revision) {
    Last last = recent;
    if (last == null || last.tenantId != tenantId) {
      if (tenants.size() >= MAX_TENANTS) {
        knownAfter = revision;
        tenants.clear();
      }
      last = tenants.computeIfAbsent(tenantId, Last::new);
      recent = last;
    }
    return last;
  }

  /**
   * The tenants whose keys, shards or move have changed after a revision.
   *
   * @param tenantId the only tenant that is of interest; 0 for all
   */
  public Set<Integer> withDataAfter(long revision, int tenantId) {
    return after(revision, tenantId, last -> last.data);
  }

  /** As {@link #withDataAfter}, for the commit records of transactions over several groups. */
  public Set<Integer> withCommitsAfter(long revision, int tenantId) {
    return after(revision, tenantId, last -> last.commits);
  }

  private Set<Integer> after(long revision, int tenantId, ToLongFunction<Last> changedAt) {
    Set<Integer> changed = new TreeSet<>();
    for (int candidate : tenantId == 0 ? tenants.keySet() : Set.of(tenantId)) {
      Last last = tenants.get(candidate);
      if (last != null && changedAt.applyAsLong(last) > revision) {
        changed.add(candidate);
      }
    }
    return changed;
  }

  /** Whether all changes after a revision are recorded. */
  public boolean reachesBackTo(long revision) {
    return revision >= knownAfter;
  }
}
