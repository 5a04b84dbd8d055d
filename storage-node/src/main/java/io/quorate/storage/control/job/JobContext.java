package io.quorate.storage.control.job;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Conflicts;
import io.quorate.model.job.Use;
import io.quorate.storage.cluster.health.NodeStates;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * What the leader of {@code meta} knows when it looks for the next event of a job.
 *
 * @param observed the default instance if there is no recent observation
 * @param handingOver the tenants whose moves are ready for their handover
 * @param isRepairPending whether a group may own shards that the catalog has lost in a recovery
 * @param historyMs how long the cluster keeps history
 * @param nowMs by the wall clock
 */
public record JobContext(
    CatalogView view,
    NodeStates states,
    ObservedCluster observed,
    Set<Integer> handingOver,
    BooleanSupplier isRepairPending,
    long historyMs,
    long nowMs,
    long monotonicMs) {

  /** The tenants whose handovers come before a claim. Only this leader knows of them. */
  public Stream<Integer> handoversBefore(Claim wanted) {
    return handingOver.stream()
        .filter(tenantId -> Conflicts.waits(wanted, Claim.tenant(Use.HANDOVER, tenantId)));
  }
}
