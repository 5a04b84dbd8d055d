package io.quorate.storage.data.apply.state;

import java.util.Arrays;

/**
 * An immutable set of tenant ids, stored as runs of consecutive ids. Ids are assigned in order, so
 * the purged tenants form about one run for each tenant that still exists, however many they are.
 */
public final class TenantIdSet {
  /** Strictly ascending: the first id of each run, and the id after its last. */
  private final long[] bounds;

  private TenantIdSet(long[] bounds) {
    this.bounds = bounds;
  }

  boolean contains(int tenantId) {
    int found = Arrays.binarySearch(bounds, tenantId);
    int boundsUpToId = found >= 0 ? found + 1 : -found - 1;
    return boundsUpToId % 2 == 1;
  }

  TenantIdSet with(int tenantId) {
    if (contains(tenantId)) {
      return this;
    }
    Builder next = new Builder();
    int i = 0;
    for (; i < bounds.length && bounds[i] < tenantId; i += 2) {
      next.addRun(bounds[i], bounds[i + 1]);
    }
    next.add(tenantId);
    for (; i < bounds.length; i += 2) {
      next.addRun(bounds[i], bounds[i + 1]);
    }
    return next.build();
  }

  int runs() {
    return bounds.length / 2;
  }

  /** Collects ids in ascending order. Not thread-safe. */
  public static final class Builder {
    private long[] bounds = new long[2];
    private int size;

    public void add(int tenantId) {
      addRun(tenantId, tenantId + 1L);
    }

    private void addRun(long first, long end) {
      if (size > 0 && first < bounds[size - 1]) {
        throw new IllegalArgumentException("tenant id out of order: " + first);
      }
      if (size > 0 && first == bounds[size - 1]) {
        bounds[size - 1] = end;
        return;
      }
      if (size == bounds.length) {
        bounds = Arrays.copyOf(bounds, 2 * size);
      }
      bounds[size++] = first;
      bounds[size++] = end;
    }

    public TenantIdSet build() {
      return new TenantIdSet(Arrays.copyOf(bounds, size));
    }
  }
}
