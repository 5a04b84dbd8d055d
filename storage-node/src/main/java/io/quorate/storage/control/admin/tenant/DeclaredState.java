package io.quorate.storage.control.admin.tenant;

import io.quorate.internal.v1.RateQuota;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantState;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;

/** Reduces records to what a definition declares, in a normal form that can be compared. Pure. */
public final class DeclaredState {
  private static final int DEFAULT_WARN_PERCENT = 80;

  private DeclaredState() {}

  /** Reads a tenant, with the writes of the transaction. */
  public static TenantState read(TenantRecord tenant, CatalogTransaction catalog) {
    TenantState.Builder state = TenantState.newBuilder().setTenant(of(tenant));
    catalog
        .listWritten(CatalogKeys.roles(tenant.getTenantId()), RoleRecord.parser())
        .forEach(role -> state.addRoles(role.toBuilder().clearTenantId().clearCreatedAtMs()));
    catalog.listWritten(CatalogKeys.users(tenant.getTenantId()), UserRecord.parser()).stream()
        // A name with a colon is an issuer's user, whose record only blocks it.
        .filter(user -> !ExternalAccess.isUser(user.getUsername()))
        .forEach(user -> state.addUsers(of(user)));
    return state.build();
  }

  public static TenantRecord of(TenantRecord tenant) {
    StorageQuota.Builder quota = tenant.getStorageQuota().toBuilder();
    if (quota.getWarnPercent() == DEFAULT_WARN_PERCENT) {
      quota.clearWarnPercent();
    }
    RateQuota.Builder rates =
        RateQuota.newBuilder()
            .setRequestsPerSecond(0)
            .setBytesPerSecond(0)
            .setConnections(0)
            .setWatches(0)
            .setLeases(0)
            .mergeFrom(tenant.getRates());
    // With the id, a tag does not match a later tenant of the same name.
    return TenantRecord.newBuilder()
        .setTenantId(tenant.getTenantId())
        .setName(tenant.getName())
        .setShards(tenant.getShards())
        .addAllAllowedGroups(tenant.getAllowedGroupsList())
        .setEtcd(EtcdTenants.isServed(tenant))
        .setHistoryWindowMs(tenant.getHistoryWindowMs())
        .setStorageQuota(quota)
        .setRates(rates)
        .addAllVersionRules(tenant.getVersionRulesList())
        .setBackupSchedule(
            tenant.getBackupSchedule().toBuilder().clearNextAtMs().clearLastAtMs().clearFailed())
        .build();
  }

  public static UserRecord of(UserRecord user) {
    return UserRecord.newBuilder()
        .setUsername(user.getUsername())
        .addAllRoles(user.getRolesList().stream().sorted().toList())
        .setDisabled(user.getDisabled())
        .setPasswordHash(user.getPasswordHash().isEmpty() ? "" : "*")
        .build();
  }
}
