package io.quorate.storage.control.admin.tenant;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.PurgeTenantRequest;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Use;
import io.quorate.storage.control.admin.access.IssuerGrants;
import io.quorate.storage.control.admin.access.RevocationList;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.Optional;

/**
 * Purges a tenant in steps, which the leader of {@code meta} requests until none is left: first its
 * name, its routes, its grants, its tokens and its first users, then more users, and finally the
 * tombstone that marks it as being removed. While the tombstone exists, each group deletes the
 * tenant's data. Each step is planned from the current state, so a new leader can continue. Pure.
 */
public final class TenantPurge {
  private static final int STEP = 1_000;

  private TenantPurge() {}

  public static TenantRecord apply(PurgeTenantRequest request, CatalogTransaction catalog) {
    String name = request.getName();
    int tenantId = request.getTenantId();
    // Not logged in the tenant's audit log: a new tenant may have reused the name.
    catalog.describe("tenant.purge", "tenant/" + name);
    Optional<RemovedTenant> removed =
        catalog.get(CatalogKeys.removedTenant(tenantId), RemovedTenant.parser());
    if (removed.isEmpty()) {
      begin(name, tenantId, catalog);
    }
    boolean hasMore = deleteRecords(tenantId, catalog);
    if (removed.isPresent() && !hasMore && request.getDataIsGone()) {
      catalog.detail("step", "data deleted");
      catalog.delete(CatalogKeys.removedTenant(tenantId));
    } else {
      if (removed.isEmpty()) {
        catalog.detail("step", "name released");
      }
      putRemoved(name, tenantId, hasMore, catalog);
    }
    return TenantRecord.newBuilder().setTenantId(tenantId).setName(name).build();
  }

  private static void begin(String name, int tenantId, CatalogTransaction catalog) {
    TenantRecord tenant =
        catalog
            .findTenant(name, tenantId)
            .filter(present -> present.getRemoveAtMs() > 0)
            .filter(present -> present.getRemoveAtMs() <= catalog.nowMs())
            .orElseThrow(() -> conflict("the tenant's grace period has not ended"));
    catalog.claims().require(Claim.tenant(Use.TENANT_PURGE, tenant));
    release(tenant, catalog);
  }

  /** Takes the first step without a grace period, for a tenant that has no keys. */
  public static void discard(TenantRecord tenant, CatalogTransaction catalog) {
    release(tenant, catalog);
    putRemoved(tenant.getName(), tenant.getTenantId(), true, catalog);
  }

  private static void putRemoved(
      String name, int tenantId, boolean hasRecords, CatalogTransaction catalog) {
    catalog.put(
        CatalogKeys.removedTenant(tenantId),
        RemovedTenant.newBuilder()
            .setTenantId(tenantId)
            .setName(name)
            .setHasRecords(hasRecords)
            .build());
  }

  private static void release(TenantRecord tenant, CatalogTransaction catalog) {
    int tenantId = tenant.getTenantId();
    catalog.delete(CatalogKeys.tenant(tenant.getName()));
    IssuerGrants.deleteAll(tenantId, catalog);
    RevocationList.addTenant(tenantId, catalog);
    CatalogNumbers.noteTenantId(tenantId, catalog);
    List<ShardRangeRecord> routes =
        catalog.list(CatalogKeys.routes(tenantId), tenant.getShards(), ShardRangeRecord.parser());
    var _ = CatalogNumbers.nextEpoch(catalog);
    for (ShardRangeRecord route : routes) {
      catalog.delete(CatalogKeys.route(tenantId, route.getFirstShard()));
    }
  }

  /** Deletes a batch of the tenant's records; returns whether more may remain. */
  private static boolean deleteRecords(int tenantId, CatalogTransaction catalog) {
    int left = STEP;
    for (String prefix : CatalogKeys.ofTenant(tenantId)) {
      List<String> names = catalog.names(prefix, left);
      names.forEach(catalog::delete);
      left -= names.size();
    }
    return left == 0;
  }
}
