package io.quorate.gateway.catalog;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.TenantDirectory;
import java.util.Optional;

/** An applied catalog change with its result. Pure. */
record AppliedChange(CatalogChange request, CatalogChanged changed) {

  /**
   * Whether a view already reflects the change. Revisions alone can't decide: a no-op publishes no
   * new view, nor does a change of records that views omit.
   */
  boolean isIn(TenantDirectory tenants) {
    CatalogView view = tenants.view();
    if (view.getRevision() >= changed.getRevision()) {
      return true;
    }
    return switch (request.getChangeCase()) {
      case SET_AUTOPILOT -> view.getCluster().getAutopilot() == request.getSetAutopilot();
      case SET_BALANCING -> view.getCluster().getBalancingDisabled() != request.getSetBalancing();
      case SET_LEADER_ZONES ->
          view.getCluster().getLeaderZonesList().equals(request.getSetLeaderZones().getZonesList());
      case DELETE_ISSUER, DELETE_ROLE, REMOVE_NODE, ROTATE_SIGNING_KEY -> false;
      default ->
          switch (changed.getRecordCase()) {
            case TENANT ->
                tenants
                    .find(changed.getTenant().getTenantId())
                    .equals(Optional.of(changed.getTenant()));
            // Views don't have users.
            case APPLIED ->
                changed.getApplied().getBefore().toBuilder()
                    .clearUsers()
                    .build()
                    .equals(changed.getApplied().getAfter().toBuilder().clearUsers().build());
            case ISSUER -> view.getIssuersList().contains(changed.getIssuer());
            case ROLE -> view.getRolesList().contains(changed.getRole());
            case NODE -> view.getNodesList().contains(changed.getNode());
            case GROUP -> view.getGroupsList().contains(changed.getGroup());
            case JOB ->
                changed.getJob().getEndedAtMs() > 0
                    || view.getJobsList().contains(changed.getJob());
            default -> true;
          };
    };
  }
}
