package io.quorate.storage.control.job.step;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;

/** Decides whether a restore in place or a revert pauses its tenant. Pure. */
public final class PauseRule {
  private PauseRule() {}

  /**
   * Nodes of the previous release can pause only a tenant of etcd's API.
   *
   * @param isTracked whether the tenant's group reports that a client has used etcd's API
   * @param isOnline whether the request rules a pause out
   */
  public static boolean pauses(
      TenantRecord tenant, boolean isTracked, boolean isOnline, CatalogTransaction catalog) {
    return !isOnline
        && (FormatLevels.isActive(FormatLevel.SAFE_DEFAULTS, catalog)
            || (isTracked
                && EtcdTenants.isServed(tenant)
                && FormatLevels.isActive(FormatLevel.FLEET, catalog)));
  }
}
