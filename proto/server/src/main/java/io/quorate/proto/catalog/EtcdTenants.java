package io.quorate.proto.catalog;

import io.quorate.internal.v1.TenantRecord;

/** The setting {@code etcd} of tenants. Pure. */
public final class EtcdTenants {
  private EtcdTenants() {}

  /**
   * Whether the etcd port serves a tenant. Versions without the setting served all with one shard.
   */
  public static boolean isServed(TenantRecord tenant) {
    return tenant.hasEtcd() ? tenant.getEtcd() : tenant.getShards() == 1;
  }
}
