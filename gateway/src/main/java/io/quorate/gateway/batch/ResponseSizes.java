package io.quorate.gateway.batch;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Moving average of each tenant's response sizes for one kind of read. Fair queueing charges a read
 * when it is sent, before its size is known; without an estimate, a tenant that reads megabytes
 * would get as many turns as one that reads bytes.
 *
 * <p>Only large averages are kept, and only those of the tenants that have read last. On its event
 * loop only.
 */
final class ResponseSizes {
  /** From this size on, a response costs more than the operation itself. */
  private static final int SMALL_BYTES = 1 << 10;

  static final int MAX_TENANTS = 1_024;

  /** The least recently used first. */
  private final Map<Integer, Integer> expected = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns a tenant's estimated response size; 0 if it is small. */
  int expected(int tenantId) {
    return expected.isEmpty() ? 0 : expected.getOrDefault(tenantId, 0);
  }

  void came(int tenantId, int bytes) {
    int before = expected(tenantId);
    if (before == 0 && bytes < SMALL_BYTES) {
      return;
    }
    int now = before == 0 ? Math.max(SMALL_BYTES, bytes / 8) : before + (bytes - before) / 8;
    if (now < SMALL_BYTES) {
      expected.remove(tenantId);
    } else {
      expected.put(tenantId, now);
      if (expected.size() > MAX_TENANTS) {
        expected.remove(expected.keySet().iterator().next());
      }
    }
  }
}
