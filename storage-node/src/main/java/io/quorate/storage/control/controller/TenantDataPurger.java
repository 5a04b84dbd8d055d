package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command.RemoveTenant;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the data of removed tenants from the groups that this node leads. Progress is in the
 * group's state, so a new leader continues. Steps are as small as those of expiry, and one is in
 * flight at a time, so other tenants' writes interleave. On the reconciler thread.
 */
final class TenantDataPurger {
  private static final Logger LOG = LoggerFactory.getLogger(TenantDataPurger.class);
  private static final int KEYS_PER_STEP = 200;

  /** After this many steps, the next tick selects the tenant again. */
  private static final int MAX_CONSECUTIVE_STEPS = 100;

  private final Map<String, CompletableFuture<Void>> inFlight = new HashMap<>();

  void tick(Group group, CatalogView view) {
    CompletableFuture<Void> before = inFlight.get(group.groupId());
    if (view.getRemovedTenantsCount() == 0
        || group.isMeta()
        || !group.replica().isLeader()
        || (before != null && !before.isDone())) {
      return;
    }
    for (RemovedTenant tenant : view.getRemovedTenantsList()) {
      if (!isRemoved(group, tenant.getTenantId())) {
        inFlight.put(
            group.groupId(),
            steps(group, tenant.getTenantId(), MAX_CONSECUTIVE_STEPS)
                .exceptionally(error -> {
                  LOG.debug("tenant purge failed, retrying group={}", group.groupId(), error);
                  return null;
                })
                .toCompletableFuture());
        return;
      }
    }
  }

  /** Returns the ids of the removed tenants that have no data left in the group. */
  static List<Integer> removed(Group group, CatalogView view) {
    return view.getRemovedTenantsList().stream()
        .map(RemovedTenant::getTenantId)
        .filter(tenantId -> isRemoved(group, tenantId))
        .toList();
  }

  private static boolean isRemoved(Group group, int tenantId) {
    try (StateView state = group.machine().view()) {
      return state.ownership().removal(tenantId) == Ownership.Removal.DONE;
    }
  }

  private static CompletionStage<Void> steps(Group group, int tenantId, int remaining) {
    return group
        .propose(new RemoveTenant(tenantId, KEYS_PER_STEP))
        .thenCompose(result -> {
          boolean isDone = result instanceof CommandResult.Removed removed && removed.done();
          if (isDone) {
            LOG.info("tenant data purged group={} tenant={}", group.groupId(), tenantId);
          }
          return isDone || remaining == 1
              ? CompletableFuture.completedStage(null)
              : steps(group, tenantId, remaining - 1);
        });
  }
}
