package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.PurgeTenantRequest;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.cluster.health.NodeStates;
import java.util.Optional;

/**
 * Plans the next step in purging deleted tenants whose grace period has ended, at the leader of
 * {@code meta}. It keeps no state of its own, so the next leader continues. Pure.
 */
final class TenantPurger {
  private TenantPurger() {}

  static Optional<CatalogChange.Builder> next(
      CatalogView view, NodeStates states, ClusterTime time) {
    for (RemovedTenant removed : view.getRemovedTenantsList()) {
      boolean isGone = states.isRemovedEverywhere(removed.getTenantId(), view);
      if (removed.getHasRecords() || isGone) {
        return Optional.of(request(removed.getName(), removed.getTenantId(), isGone));
      }
    }
    // A running restore may be writing keys of a tenant that is due for purging.
    Claims claims = Claims.of(view);
    if (claims.isHeld(Use.RESTORE, Use.RESTORE_IN_PLACE)) {
      return Optional.empty();
    }
    for (TenantRecord tenant : view.getTenantsList()) {
      boolean isImmediate = tenant.hasGraceMs() && tenant.getGraceMs() == 0;
      if (tenant.getRemoveAtMs() > 0
          && tenant.getRemoveAtMs() <= (isImmediate ? time.nowMs() : time.earliestMs())
          && claims.allows(Claim.tenant(Use.TENANT_PURGE, tenant))) {
        return Optional.of(request(tenant.getName(), tenant.getTenantId(), false));
      }
      if (tenant.getExpiresAtMs() > 0
          && tenant.getExpiresAtMs() <= time.earliestMs()
          && tenant.getRemoveAtMs() == 0) {
        return Optional.of(
            CatalogChange.newBuilder()
                .setDeleteTenant(DeleteTenantRequest.newBuilder().setName(tenant.getName())));
      }
    }
    return Optional.empty();
  }

  private static CatalogChange.Builder request(String name, int tenantId, boolean dataIsGone) {
    return CatalogChange.newBuilder()
        .setPurgeTenant(
            PurgeTenantRequest.newBuilder()
                .setName(name)
                .setTenantId(tenantId)
                .setDataIsGone(dataIsGone));
  }
}
