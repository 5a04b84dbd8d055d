package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.storage.control.job.step.HistoryNeeds;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import io.quorate.storage.data.apply.state.StoredHolds.HeldRevision;
import io.quorate.storage.data.group.Group;
import java.util.List;
import java.util.OptionalLong;

/** The history that backups and restores in place need. */
public record BackupHolds() implements HistoryNeeds {
  @Override
  public Holder holder(JobRecord job) {
    return new Holder(
        BackupWorks.current(job).getRestore() ? Kind.ROLLBACK : Kind.BACKUP, job.getJobId());
  }

  /**
   * A backup needs its cut until the group is copied. A restore in place needs it to the end, to
   * detect later deletions, also before its stored hold exists.
   */
  @Override
  public OptionalLong local(JobRecord job, Group group) {
    List<String> left = job.getBackup().getGroupsList();
    boolean isToCopy = !job.getBackup().getRestore() && left.contains(group.groupId());
    if (!isToCopy && !job.hasOverwrite()) {
      return OptionalLong.empty();
    }
    OptionalLong saved = BackupWorks.savedRevision(job, group.groupId());
    // Without a point in the cut, the step copies the revision that it finds. Meta goes last.
    return saved.isEmpty() && isToCopy && (!group.isMeta() || left.size() == 1)
        ? OptionalLong.of(group.machine().position().compactRevision())
        : saved;
  }

  @Override
  public OptionalLong stored(JobRecord job, String groupId) {
    return job.getOverwrite().getGroupsList().contains(groupId)
            || job.getOverwrite().getWritersList().contains(groupId)
        ? BackupWorks.savedRevision(job, groupId)
        : OptionalLong.empty();
  }

  @Override
  public HeldRevision hold(JobRecord job, long revision, Group group, CatalogView view) {
    TenantRecord tenant = job.getOverwrite().getTenant();
    return new HeldRevision(
        revision, view.getRevision(), tenant.getShards() == 0 ? 0 : tenant.getTenantId());
  }
}
