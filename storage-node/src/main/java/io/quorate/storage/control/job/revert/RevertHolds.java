package io.quorate.storage.control.job.revert;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.job.RevertWorks;
import io.quorate.storage.control.job.step.HistoryNeeds;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import io.quorate.storage.data.apply.state.StoredHolds.HeldRevision;
import io.quorate.storage.data.group.Group;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The history that reverts need.
 *
 * @param historyMs how long the cluster keeps history
 */
public record RevertHolds(LongSupplier historyMs) implements HistoryNeeds {
  /** How far beyond the history window a revert may take over the hold of an earlier one. */
  private static final long WINDOW_MARGIN_MS = TimeUnit.MINUTES.toMillis(2);

  @Override
  public Holder holder(JobRecord job) {
    return new Holder(Kind.ROLLBACK, job.getJobId());
  }

  @Override
  public OptionalLong stored(JobRecord job, String groupId) {
    return RevertWorks.oldestRead(job.getRevert(), groupId);
  }

  @Override
  public HeldRevision hold(JobRecord job, long revision, Group group, CatalogView view) {
    int tenantId = job.getRevert().getScope().getTenantId();
    // Otherwise each revert could take over an earlier one's hold, and keep the history forever.
    // History that remains for another reason, such as a restart, is held, as previews read it too.
    long oldest =
        Math.min(
            group.historyHolds().compactionDelayedBy(tenantId),
            group.revisionAt(job.getStartedAtMs() - historyMs.getAsLong() - WINDOW_MARGIN_MS));
    return new HeldRevision(Math.max(revision, oldest), view.getRevision(), tenantId);
  }
}
