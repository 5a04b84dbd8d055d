package io.quorate.storage.admin;

import static io.quorate.storage.admin.AdminErrors.conflict;

import io.quorate.internal.v1.PurgeTenantRequest;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.CatalogKeys;
import java.util.List;
import java.util.Optional;

/**
 * Removes a tenant for good, in steps that the leader of {@code meta} asks for until none is left:
 * first its name, its routes and its first users, then more users, and at last the record that says
 * that it is being removed. While that record stands, each group deletes the tenant's data. Every
 * step is decided on what is there, so a new leader goes on where the old one was. Pure.
 */
final class TenantPurge {
  private static final int STEP = 1_000;

  private TenantPurge() {}

  static TenantRecord apply(PurgeTenantRequest request, CatalogTransaction catalog) {
    String name = request.getName();
    int tenantId = request.getTenantId();
    // Not the tenant's affair any more: another one may have its name, and reads what is of it.
    catalog.describe("tenant.purge", "tenant/" + name);
    Optional<RemovedTenant> removed =
        catalog.get(CatalogKeys.removedTenant(tenantId), RemovedTenant.parser());
    if (removed.isEmpty()) {
      begin(name, tenantId, catalog);
    }
    boolean hasMore = deleteRecords(tenantId, catalog);
    if (removed.isPresent() && !hasMore && request.getDataIsGone()) {
      catalog.delete(CatalogKeys.removedTenant(tenantId));
    } else {
      catalog.put(
          CatalogKeys.removedTenant(tenantId),
          RemovedTenant.newBuilder()
              .setTenantId(tenantId)
              .setName(name)
              .setHasRecords(hasMore)
              .build());
    }
    return TenantRecord.newBuilder().setTenantId(tenantId).setName(name).build();
  }

  private static void begin(String name, int tenantId, CatalogTransaction catalog) {
    TenantRecord tenant =
        catalog
            .findTenant(name)
            .filter(present -> present.getTenantId() == tenantId)
            .filter(present -> present.getRemoveAtMs() > 0)
            .filter(present -> present.getRemoveAtMs() <= catalog.nowMs())
            .orElseThrow(() -> conflict("the tenant's grace period has not ended"));
    Backups.requireNoJob(tenant, false, catalog);
    catalog.delete(CatalogKeys.tenant(name));
    CatalogNumbers.noteTenantId(tenantId, catalog);
    List<ShardRangeRecord> routes =
        catalog.list(CatalogKeys.routes(tenantId), tenant.getShards(), ShardRangeRecord.parser());
    var unusedEpoch = CatalogNumbers.nextEpoch(catalog);
    for (ShardRangeRecord route : routes) {
      catalog.delete(CatalogKeys.route(tenantId, route.getFirstShard()));
    }
  }

  /** Whether there may be more. */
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
