package io.quorate.storage.apply;

import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.mvcc.Version;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Storage usage of each tenant in a group, updated with each change.
 *
 * <p>The tension: quotas need exact figures at any time, and a figure that is written with each
 * entry would cost another key per write. But these figures follow from the present keys, which the
 * checksum compares already. So they are in memory only, and no part of the state: they are counted
 * along while a snapshot is loaded, and kept beside a store that is closed cleanly ({@link
 * UsageFile}). Whoever has neither counts the keys. However a replica came by them, they are the
 * same on all.
 *
 * <p>The apply thread changes them; any may ask, and sees what is applied, published or not.
 */
final class UsageCounts {
  private static final ScanBudget STEP = new ScanBudget(1_000, 1 << 20, false, false);
  private static final int FIRST_TENANT = StoreKeys.OWN_TENANT + 1;

  private final Map<Integer, Count> counts = new ConcurrentHashMap<>();

  /** Whose keys were changed last: most likely it is the next one too. */
  private @Nullable Count latest;

  private static final class Count {
    final int tenantId;
    volatile Usage usage = Usage.NONE;

    Count(int tenantId) {
      this.tenantId = tenantId;
    }
  }

  /** Counts what a store holds: as long as reading all of it takes. */
  static UsageCounts of(MvccStore store) {
    UsageCounts counts = new UsageCounts();
    long revision = store.position().revision();
    byte[] start = StoreKeys.of(FIRST_TENANT, 0, new byte[0]);
    while (true) {
      List<KeyVersion> rows = store.scan(start, new byte[0], revision, STEP);
      if (rows.isEmpty()) {
        return counts;
      }
      for (KeyVersion row : rows) {
        counts.changed(row.key(), null, row.version());
      }
      byte[] last = rows.get(rows.size() - 1).key();
      start = Arrays.copyOf(last, last.length + 1);
    }
  }

  static UsageCounts of(Map<Integer, Usage> usages) {
    UsageCounts counts = new UsageCounts();
    usages.forEach((tenantId, usage) -> counts.add(tenantId, usage.keys(), usage.bytes()));
    return counts;
  }

  /** A key of a tenant was changed; null: it is absent. */
  void changed(byte[] storeKey, @Nullable Version before, @Nullable Version after) {
    int keys = (after == null ? 0 : 1) - (before == null ? 0 : 1);
    long bytes = bytes(storeKey, after) - bytes(storeKey, before);
    if (keys != 0 || bytes != 0) {
      add(StoreKeys.tenantOf(storeKey), keys, bytes);
    }
  }

  private static long bytes(byte[] storeKey, @Nullable Version version) {
    return version == null ? 0 : storeKey.length - StoreKeys.PREFIX_BYTES + version.value().length;
  }

  private void add(int tenantId, long keys, long bytes) {
    Count count = latest;
    if (count == null || count.tenantId != tenantId) {
      count = counts.computeIfAbsent(tenantId, Count::new);
      latest = count;
    }
    Usage usage = count.usage.plus(keys, bytes);
    count.usage = usage;
    if (usage.keys() == 0) {
      counts.remove(tenantId);
      latest = null;
    }
  }

  Usage of(int tenantId) {
    Count count = counts.get(tenantId);
    return count == null ? Usage.NONE : count.usage;
  }

  /** Of all tenants that have keys here. */
  SortedMap<Integer, Usage> byTenant() {
    SortedMap<Integer, Usage> usages = new TreeMap<>();
    counts.forEach((tenantId, count) -> usages.put(tenantId, count.usage));
    return usages;
  }
}
