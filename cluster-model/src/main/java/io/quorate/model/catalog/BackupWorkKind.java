package io.quorate.model.catalog;

import io.quorate.internal.v1.BackupWorkOrBuilder;

/**
 * What one phase of a backup or restore job does. The stored record says that by flags and zeros.
 */
public enum BackupWorkKind {
  TENANT_BACKUP,
  GROUP_BACKUP,
  /** Has the keys of all tenants, and the catalog's records. */
  CLUSTER_BACKUP,
  /** Fills a tenant that the job has created. */
  NEW_TENANT_RESTORE,
  /** Fills a tenant, and deletes it again. Earlier versions test a backup in this way. */
  TRIAL_RESTORE,
  /** Creates all tenants of a backup in a new cluster, and fills them. */
  CLUSTER_RESTORE,
  TENANT_IN_PLACE,
  GROUP_IN_PLACE;

  public static BackupWorkKind of(BackupWorkOrBuilder work) {
    // The work of a group or of the cluster names the tenant "system", which has no shards.
    boolean isOfTenant = work.getTenant().getShards() > 0;
    if (work.getOverwrite()) {
      return isOfTenant ? TENANT_IN_PLACE : GROUP_IN_PLACE;
    } else if (!work.getRestore()) {
      return isOfTenant ? TENANT_BACKUP : work.getGroup().isEmpty() ? CLUSTER_BACKUP : GROUP_BACKUP;
    } else if (!isOfTenant) {
      return CLUSTER_RESTORE;
    }
    return work.getTrial() ? TRIAL_RESTORE : NEW_TENANT_RESTORE;
  }

  public boolean isBackup() {
    return this == TENANT_BACKUP || this == GROUP_BACKUP || this == CLUSTER_BACKUP;
  }

  public boolean isInPlace() {
    return this == TENANT_IN_PLACE || this == GROUP_IN_PLACE;
  }

  /** Whether it reads or writes the keys of only the tenant that the work names. */
  public boolean isOfOneTenant() {
    return this == TENANT_BACKUP || this == TENANT_IN_PLACE || createsOneTenant();
  }

  public boolean createsOneTenant() {
    return this == NEW_TENANT_RESTORE || this == TRIAL_RESTORE;
  }
}
