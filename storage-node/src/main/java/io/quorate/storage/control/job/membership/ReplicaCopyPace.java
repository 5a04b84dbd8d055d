package io.quorate.storage.control.job.membership;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobPriority;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.storage.data.raft.CopyPace;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Throttles the copies to a node by the priority of the job that adds its replicas. */
public record ReplicaCopyPace(
    BackgroundThrottle throttle, Supplier<Optional<CatalogView>> catalog, BooleanSupplier stopping)
    implements CopyPace {
  @Override
  public void pass(String nodeId, int bytes) {
    throttle.withPriority(() -> priority(nodeId)).pass(bytes, stopping);
  }

  @Override
  public boolean throttlesSnapshotsFor(String nodeId) {
    return priority(nodeId) == JobPriority.JOB_PRIORITY_LOW;
  }

  private JobPriority priority(String nodeId) {
    return catalog
        .get()
        .map(view -> JobPriorities.ofCopiesTo(nodeId, view))
        .orElse(JobPriority.JOB_PRIORITY_NORMAL);
  }
}
