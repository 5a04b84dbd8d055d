package io.quorate.model.backup;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.BackupWorkOrBuilder;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import java.util.stream.Stream;

/**
 * A tenant, the cluster or a group, with its backup schedule.
 *
 * @param tenant {@code system} for the cluster and for a group
 * @param group empty unless the schedule is a group's
 */
public record ScheduledSubject(TenantRecord tenant, String group, BackupSchedule schedule) {
  /** All schedules, also those of deleted tenants. */
  public static Stream<ScheduledSubject> all(CatalogView view) {
    return Stream.concat(
        view.getTenantsList().stream()
            .filter(TenantRecord::hasBackupSchedule)
            .map(tenant -> new ScheduledSubject(tenant, "", tenant.getBackupSchedule())),
        view.getGroupsList().stream()
            .filter(GroupRecord::hasBackupSchedule)
            .map(ScheduledSubject::of));
  }

  /**
   * The prefix in the catalog of new tenants' first backups, which the cluster's schedule deletes.
   */
  public static final String FIRST_BACKUPS = CatalogKeys.scheduledBackups(0);

  /** The schedules that make backups. */
  public static Stream<ScheduledSubject> active(CatalogView view) {
    return all(view).filter(subject -> subject.tenant.getRemoveAtMs() == 0);
  }

  public static ScheduledSubject of(GroupRecord group) {
    TenantRecord system =
        TenantRecord.newBuilder()
            .setTenantId(Principal.SYSTEM_TENANT_ID)
            .setName(Principal.SYSTEM_TENANT)
            .build();
    return new ScheduledSubject(system, group.getGroupId(), group.getBackupSchedule());
  }

  /** The prefix in the catalog of the scheduled backups that have the same subject as this work. */
  public static String recordsOf(BackupWorkOrBuilder work) {
    return work.getGroup().isEmpty()
        ? CatalogKeys.scheduledBackups(work.getTenant().getTenantId())
        : CatalogKeys.scheduledGroupBackups(work.getGroup());
  }

  /** Its name in messages. */
  public String name() {
    return group.isEmpty() ? tenant.getName() : "group " + group;
  }
}
