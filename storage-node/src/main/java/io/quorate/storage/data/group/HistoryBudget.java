package io.quorate.storage.data.group;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Divides a quarter of a node's disk among the histories of its groups, by max-min fairness: a
 * small history keeps all that it has, and the large ones share the rest equally. Thread-safe.
 */
public final class HistoryBudget {
  private static final int DISK_DIVISOR = 4;

  private final LongSupplier diskBytes;
  private final Map<String, Long> usedBytes = new ConcurrentHashMap<>();

  /**
   * Creates the budget of a node.
   *
   * @param diskBytes the size of the disk; 0 while it is unknown, which sets no limit
   */
  public HistoryBudget(LongSupplier diskBytes) {
    this.diskBytes = diskBytes;
  }

  /** Records the size of a group's history, and returns the size that it may have. */
  long limitOf(String groupId, long bytes) {
    usedBytes.put(groupId, bytes);
    long disk = diskBytes.getAsLong();
    if (disk == 0) {
      return Long.MAX_VALUE;
    }
    // The limit is what this group would get if it wanted everything.
    Map<String, Long> wanted = new HashMap<>(usedBytes);
    wanted.put(groupId, Long.MAX_VALUE);
    return cap(wanted.values(), disk / DISK_DIVISOR);
  }

  void remove(String groupId) {
    usedBytes.remove(groupId);
  }

  /** The highest cap under which some sizes add up to a total; Long.MAX_VALUE if they all fit. */
  static long cap(Collection<Long> sizes, long total) {
    long left = total;
    int sharers = sizes.size();
    for (long size : sizes.stream().sorted().toList()) {
      if (size > left / sharers) {
        return left / sharers;
      }
      left -= size;
      sharers--;
    }
    return Long.MAX_VALUE;
  }
}
