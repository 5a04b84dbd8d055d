package io.quorate.storage.control.job;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.storage.cluster.health.NodeStates;
import java.util.Optional;
import java.util.Set;

/** What the leader of {@code meta} knows, for tests that need no observation of the cluster. */
public final class JobContexts {
  private JobContexts() {}

  public static JobContext of(
      CatalogView view, NodeStates states, Set<Integer> handingOver, long nowMs, long monotonicMs) {
    return new JobContext(
        view,
        states,
        ObservedCluster.getDefaultInstance(),
        handingOver,
        () -> false,
        60_000,
        nowMs,
        monotonicMs);
  }

  /** The next change of any job, at a leader that has just been elected. */
  public static Optional<CatalogChange.Builder> next(JobContext context) {
    JobRunner runner = new JobRunner(() -> Long.MAX_VALUE);
    return runner
        .next(context, false)
        .or(() -> runner.next(context, true))
        .map(TaskBackoff.PlannedChange::change);
  }
}
