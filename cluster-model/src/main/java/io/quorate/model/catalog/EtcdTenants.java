package io.quorate.model.catalog;

import io.quorate.internal.v1.TenantRecord;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The setting {@code etcd} of tenants. Pure. */
public final class EtcdTenants {
  /**
   * The key in which Kubernetes records its last compaction. It holds a revision of the store, so
   * an earlier value is of no use, and a running API server crashes if the key disappears.
   */
  public static final String COMPACTION_KEY = "compact_rev_key";

  private static final byte[] COMPACTION_KEY_BYTES =
      COMPACTION_KEY.getBytes(StandardCharsets.UTF_8);

  private EtcdTenants() {}

  /** Whether this is {@link #COMPACTION_KEY}, which imports, restores and reverts leave alone. */
  public static boolean isCompactionKey(byte[] key) {
    return Arrays.equals(key, COMPACTION_KEY_BYTES);
  }

  /**
   * Whether the etcd port serves a tenant. Versions without the setting served all with one shard.
   */
  public static boolean isServed(TenantRecord tenant) {
    return tenant.hasEtcd() ? tenant.getEtcd() : tenant.getShards() == 1;
  }
}
