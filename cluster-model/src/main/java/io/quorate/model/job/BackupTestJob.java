package io.quorate.model.job;

import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.CatalogKeys;
import java.util.List;
import java.util.function.Function;

/**
 * A test of one backup, or of all backups and the archive. It only reads the store, so it claims
 * nothing.
 */
record BackupTestJob(JobRecord record) implements Job {
  @Override
  public List<Claim> claims() {
    return List.of();
  }

  @Override
  public boolean isVisibleTo(int tenantId) {
    return tenantId == record.getBackupTest().getRequestedBy();
  }

  @Override
  public List<Step> steps(Function<String, GroupChange> changes) {
    return Step.inGroups("test the backup", List.of(CatalogKeys.GROUP));
  }

  @Override
  public JobReport describe() {
    JobReport report = new SelfDescribedJob(record).describe();
    String group = record.getBackupTest().getGroup();
    report.group = group.isEmpty() ? null : group;
    report.trial = true;
    return report;
  }
}
