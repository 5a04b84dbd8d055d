package io.quorate.storage.data.apply.state;

import io.quorate.storage.data.mvcc.Version;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Storage usage of each tenant in a group, updated with each change.
 *
 * <p>Quotas need exact figures at any time, but persisting them with each entry would cost another
 * key per write. They derive from the live keys, which the checksum already covers. So they are
 * kept in memory, outside the replicated state: they are counted while a snapshot is loaded, and
 * saved in a checkpoint at a clean shutdown. A replica with neither scans its keys. The result is
 * the same on all replicas.
 *
 * <p>The apply thread updates the counts; any thread may read them, and sees applied changes even
 * before they are published.
 */
public final class UsageCounts {
  private final Map<Integer, Count> counts = new ConcurrentHashMap<>();

  /** Caches the last changed tenant, since the next change is most likely for the same one. */
  private @Nullable Count latest;

  private volatile boolean hasChanged;

  // Guarded by this.
  private SortedMap<Integer, Usage> listed = Collections.emptySortedMap();

  private static final class Count {
    final int tenantId;
    volatile Usage usage = Usage.NONE;

    Count(int tenantId) {
      this.tenantId = tenantId;
    }
  }

  public static UsageCounts of(Map<Integer, Usage> usages) {
    UsageCounts counts = new UsageCounts();
    usages.forEach(
        (tenantId, usage) -> counts.add(tenantId, usage.keys(), usage.bytes(), usage.keptBytes()));
    return counts;
  }

  /** Records a change of a tenant's key; a null version means absent. */
  public void changed(byte[] storeKey, @Nullable Version before, @Nullable Version after) {
    int keys = keys(storeKey, after) - keys(storeKey, before);
    long bytes = bytes(storeKey, after) - bytes(storeKey, before);
    if (keys != 0 || bytes != 0) {
      add(StoreKeys.tenantOf(storeKey), keys, bytes, StoreKeys.isKept(storeKey) ? bytes : 0);
    }
  }

  /** Records new rows of one shard of a tenant, given the prefix of their store keys. */
  void added(byte[] prefix, long rows, long bytes) {
    boolean isKept = StoreKeys.isKept(prefix);
    add(StoreKeys.tenantOf(prefix), isKept ? 0 : rows, bytes, isKept ? bytes : 0);
  }

  /** A kept version counts with its bytes, but not as a key. */
  static int keys(byte[] storeKey, @Nullable Version version) {
    return version != null && StoreKeys.isUserKey(storeKey) ? 1 : 0;
  }

  static long bytes(byte[] storeKey, @Nullable Version version) {
    return version == null ? 0 : bytes(storeKey.length, version.value().length);
  }

  static long bytes(int storeKeyLength, int valueLength) {
    return (long) storeKeyLength - StoreKeys.PREFIX_BYTES + valueLength;
  }

  private void add(int tenantId, long keys, long bytes, long keptBytes) {
    Count count = latest;
    if (count == null || count.tenantId != tenantId) {
      count = counts.computeIfAbsent(tenantId, Count::new);
      latest = count;
    }
    Usage before = count.usage;
    Usage usage =
        new Usage(before.keys() + keys, before.bytes() + bytes, before.keptBytes() + keptBytes);
    count.usage = usage;
    if (usage.equals(Usage.NONE)) {
      counts.remove(tenantId);
      latest = null;
    }
    if (!hasChanged) {
      hasChanged = true;
    }
  }

  public Usage of(int tenantId) {
    Count count = counts.get(tenantId);
    return count == null ? Usage.NONE : count.usage;
  }

  /** The usage of every tenant that has keys in this group, as the same object until it changes. */
  public synchronized SortedMap<Integer, Usage> byTenant() {
    if (hasChanged) {
      hasChanged = false;
      SortedMap<Integer, Usage> usages = new TreeMap<>();
      counts.forEach((tenantId, count) -> usages.put(tenantId, count.usage));
      listed = Collections.unmodifiableSortedMap(usages);
    }
    return listed;
  }
}
