package io.quorate.storage.control.admin.transaction;

import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.cluster.catalog.CounterFloors;
import java.util.List;

/**
 * Counters in the catalog (tenant ids, job ids, the routing epoch): eight bytes, big endian. Pure.
 */
public final class CatalogNumbers {
  private CatalogNumbers() {}

  /**
   * Adds to a counter, which starts at 0.
   *
   * @return its new value
   */
  public static long increment(String name, int by, CatalogTransaction catalog) {
    long value = counter(name, catalog) + by;
    catalog.putBytes(name, write(value));
    return value;
  }

  private static long counter(String name, CatalogTransaction catalog) {
    return catalog.getBytes(name).map(CatalogNumbers::read).orElse(0L);
  }

  public static long read(byte[] record) {
    ByteReader in = new ByteReader(record);
    long number = in.i64();
    in.end();
    return number;
  }

  private static byte[] write(long number) {
    return new ByteWriter(Long.BYTES).i64(number).toByteArray();
  }

  /** The highest tenant id that a change has created or removed; 0: none yet. */
  public static int lastTenantId(CatalogTransaction catalog) {
    return Math.toIntExact(counter(CatalogKeys.LAST_TENANT_ID, catalog));
  }

  /** Ensures that this tenant id is never reused. */
  public static void noteTenantId(int tenantId, CatalogTransaction catalog) {
    if (tenantId > lastTenantId(catalog)) {
      catalog.putBytes(CatalogKeys.LAST_TENANT_ID, write(tenantId));
    }
  }

  /** The highest tenant id that is or may have been in use, here or in a lost history. */
  public static int highestTenantId(TenantDirectory tenants, CatalogTransaction catalog) {
    // The counter does not include the bootstrap tenants.
    int floor = Math.toIntExact(counter(CatalogKeys.TENANT_ID_FLOOR, catalog));
    return Math.max(tenants.highestId(), Math.max(floor, lastTenantId(catalog)));
  }

  /** Raises the epoch, job ids and tenant ids above those of any lost history. */
  public static void skipLost(CatalogTransaction catalog) {
    for (String name : List.of(CatalogKeys.EPOCH, CatalogKeys.LAST_JOB_ID)) {
      catalog.putBytes(
          name, write(CounterFloors.epochOrJobId(counter(name, catalog), catalog.nowMs())));
    }
    int tenantId =
        CounterFloors.tenantId(highestTenantId(catalog.placement(), catalog), catalog.nowMs());
    catalog.putBytes(CatalogKeys.TENANT_ID_FLOOR, write(tenantId));
  }

  public static long epoch(CatalogTransaction catalog) {
    return counter(CatalogKeys.EPOCH, catalog);
  }

  /** Takes the next epoch of the routing table, for routes that this transaction changes. */
  public static long nextEpoch(CatalogTransaction catalog) {
    return increment(CatalogKeys.EPOCH, 1, catalog);
  }
}
