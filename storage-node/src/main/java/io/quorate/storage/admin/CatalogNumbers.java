package io.quorate.storage.admin;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.catalog.CatalogKeys;

/**
 * Counters in the catalog (tenant ids, job ids, the routing epoch): eight bytes, big endian. Pure.
 */
final class CatalogNumbers {
  /** Ids skipped after a recovery: more than any replica worth recovering can have missed. */
  private static final int LOST_TENANTS = 1_000;

  private static final int LOST_JOBS = 1_000;

  private CatalogNumbers() {}

  /**
   * Adds to a counter, which starts at 0.
   *
   * @return its new value
   */
  static long increment(String name, int by, CatalogTransaction catalog) {
    long value = counter(name, catalog) + by;
    catalog.putBytes(name, write(value));
    return value;
  }

  private static long counter(String name, CatalogTransaction catalog) {
    return catalog.getBytes(name).map(CatalogNumbers::read).orElse(0L);
  }

  static long read(byte[] record) {
    ByteReader in = new ByteReader(record);
    long number = in.i64();
    in.end();
    return number;
  }

  private static byte[] write(long number) {
    return new ByteWriter(Long.BYTES).i64(number).toByteArray();
  }

  /** The highest tenant id that a change has created or removed; 0: none yet. */
  static int lastTenantId(CatalogTransaction catalog) {
    return Math.toIntExact(counter(CatalogKeys.LAST_TENANT_ID, catalog));
  }

  /** Ensures that this tenant id is never reused. */
  static void noteTenantId(int tenantId, CatalogTransaction catalog) {
    if (tenantId > lastTenantId(catalog)) {
      catalog.putBytes(CatalogKeys.LAST_TENANT_ID, write(tenantId));
    }
  }

  /**
   * Skips ids after a recovery from a possibly stale replica, so that those of lost tenants and
   * jobs are not reused. The epoch is not advanced: with a later one, nodes would delete replicas
   * that this catalog does not know.
   */
  static void skipLost(CatalogTransaction catalog) {
    int tenantId =
        catalog.tenants().stream()
            .mapToInt(TenantRecord::getTenantId)
            .reduce(lastTenantId(catalog), Math::max);
    noteTenantId(tenantId + LOST_TENANTS, catalog);
    var unused = increment(CatalogKeys.LAST_JOB_ID, LOST_JOBS, catalog);
  }

  /** Takes the next epoch of the routing table, for routes that this transaction changes. */
  static long nextEpoch(CatalogTransaction catalog) {
    return increment(CatalogKeys.EPOCH, 1, catalog);
  }
}
