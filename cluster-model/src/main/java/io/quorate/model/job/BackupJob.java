package io.quorate.model.job;

import io.quorate.client.admin.JobTransfer;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.RestoreTally;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.proto.time.Timestamps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A backup, or a restore. A restore in place first backs up the keys that it replaces. */
public record BackupJob(JobRecord record) implements Job {
  /** Whether a job is a restore of any form. */
  public static boolean isRestore(JobRecord job) {
    return BackupWorks.last(job).getRestore();
  }

  /** The new tenant that a restore fills, or {@code system} if it restores the cluster. */
  public static Optional<TenantRecord> filledTenant(JobRecord job) {
    return Optional.of(job.getBackup()).filter(BackupWork::getRestore).map(BackupWork::getTenant);
  }

  /** Whether a job restores a backup of the tenant with this name only to test it. */
  public static boolean isTrialOf(JobRecord job, String tenant) {
    return (job.getBackup().getTrial() && job.getBackup().getSource().equals(tenant))
        || job.getBackupTest().getTenant().equals(tenant);
  }

  @Override
  public List<Claim> claims() {
    BackupWork work = BackupWorks.last(record);
    Use restore = record.hasOverwrite() ? Use.RESTORE_IN_PLACE : Use.RESTORE;
    List<Claim> claims = new ArrayList<>();
    claims.add(Claim.tenant(work.getRestore() ? restore : Use.BACKUP, work.getTenant()));
    Stream.of(record.getBackup(), record.getOverwrite())
        .flatMap(phase -> BackupWorks.groups(phase).stream())
        .forEach(groupId -> claims.add(Claim.group(Use.GROUP_ACCESS, groupId)));
    return claims;
  }

  @Override
  public boolean isVisibleTo(int tenantId) {
    TenantRecord tenant = record.getBackup().getTenant();
    return tenantId == tenant.getTenantId() || tenantId == tenant.getRestoredBy();
  }

  @Override
  public List<Step> steps(Function<String, GroupChange> changes) {
    BackupWork work = BackupWorks.current(record);
    if (isAtMeta(work)) {
      return Step.inGroups(
          work.getRestore() ? "verify the backup" : "complete the backup",
          List.of(CatalogKeys.GROUP));
    }
    return Step.inGroups(
        work.getRestore() ? "restore keys" : "back up keys",
        Memberships.without(BackupWorks.groups(work), CatalogKeys.GROUP));
  }

  @Override
  public JobReport describe() {
    BackupWork work = BackupWorks.last(record);
    JobReport report = new JobReport(record, description(work));
    if (work.getRestore()) {
      report.tenant = work.getTenant().getName();
      report.reachedAt = work.hasCut() ? Timestamps.of(work.getCut().getAtMs()) : null;
    }
    report.savedAs = record.hasOverwrite() ? record.getBackup().getBackupId() : null;
    report.warning = warning(work);
    report.group = work.getGroup().isEmpty() ? null : work.getGroup();
    report.trial = work.getTrial();
    // The backup that comes first has one part for each group.
    if (record.getResult().equals("ok")
        && record.hasOverwrite()
        && work.hasCounts()
        && work.getCountedGroups() == record.getBackup().getPartsCount()) {
      report.changes = RestoreTally.changes(work.getCounts());
    }
    return report;
  }

  private static String description(BackupWork work) {
    String tenant = work.getTenant().getName();
    String scheduled = work.getKeep() > 0 ? " on schedule" : "";
    String subject = tenant.equals(Principal.SYSTEM_TENANT) ? "the cluster" : tenant;
    String restore = work.hasSelected() ? "Restore some keys of " : "Restore ";
    return switch (BackupWorkKind.of(work)) {
      case TENANT_BACKUP, CLUSTER_BACKUP -> "Back up " + subject + scheduled;
      case GROUP_BACKUP -> "Back up the group " + work.getGroup() + scheduled;
      case NEW_TENANT_RESTORE, CLUSTER_RESTORE -> "Restore a backup into " + subject;
      case TRIAL_RESTORE -> "Test a backup of " + work.getSource();
      case TENANT_IN_PLACE -> restore + subject + " in place";
      case GROUP_IN_PLACE -> restore + "the group " + work.getGroup() + " in place";
    };
  }

  private @Nullable String warning(BackupWork work) {
    List<String> limits = new ArrayList<>();
    if (!record.getWarning().isEmpty()) {
      limits.add(record.getWarning());
    }
    if (work.getCounts().getConflicts() > 0) {
      limits.add(
          "clients changed %s of the keys meanwhile; those were skipped, so a transaction may be undone only in part; check the keys, or stop the writers and restore again"
              .formatted(work.getCounts().getConflicts()));
    }
    if (!record.hasOverwrite() && work.getCounts().getSkipped() > 0) {
      limits.add(
          "%s keys were left out because the backup lacks their leases; `quorate backup extract` lists them with the member lease"
              .formatted(work.getCounts().getSkipped()));
    }
    if (work.getByClocks()) {
      limits.add(
          "an earlier version wrote these files, so each group is restored to a time of its own");
    }
    if (work.getCatalogAtMs() > 0) {
      limits.add(
          "tenants, users, API keys and grants are those of %s: later ones are missing, and what was revoked since works again"
              .formatted(Timestamps.of(work.getCatalogAtMs())));
    }
    return limits.isEmpty() ? null : String.join("; ", limits);
  }

  /** Reports progress such as {@code copying the keys of g1 (12000 keys), g2}. */
  @Override
  public void observe(JobReport report, ObservedJobs cluster) {
    BackupWork work = BackupWorks.current(record);
    Map<String, Long> copied = new HashMap<>();
    cluster
        .copies(record)
        .forEach(copy -> copied.merge(copy.getGroupId(), copy.getKeys(), Math::max));
    String groupIds =
        BackupWorks.groups(work).stream()
            .map(id -> copied.containsKey(id) ? "%s (%s keys)".formatted(id, copied.get(id)) : id)
            .collect(Collectors.joining(", "));
    report.progress =
        record.hasOverwrite() && !work.getOverwrite()
            ? "saving the present keys of " + groupIds
            : "copying the keys of " + groupIds;
    if (isAtMeta(work)) {
      report.progress = work.getRestore() ? "verifying the backup" : "completing the backup";
    }
    if (work.getCommitting()) {
      report.progress = "ending the tenant's pause in " + groupIds;
      return;
    } else if (work.getPlanning() && !isAtMeta(work)) {
      report.progress = "comparing the keys of " + groupIds;
    } else if (work.getPauses() && !isAtMeta(work)) {
      report.progress += "; the tenant is paused while they are written";
    }
    report.transfer = transfer(cluster.observation());
  }

  private static boolean isAtMeta(BackupWork work) {
    return work.getRestore()
        ? work.getGroupsList().contains(CatalogKeys.GROUP)
        : BackupWorks.groups(work).equals(List.of(CatalogKeys.GROUP));
  }

  /**
   * Adds up the current phase of a backup or restore. A node copies its groups one after the other,
   * and the job ends with the slowest node.
   */
  private @Nullable JobTransfer transfer(ClusterObservation observation) {
    BackupWork work = BackupWorks.current(record);
    Set<String> unreported = new HashSet<>(BackupWorks.groups(work));
    unreported.remove(CatalogKeys.GROUP);
    long done = work.getBytesDone();
    long total = done;
    long rate = 0;
    Long secondsLeft = 0L;
    for (NodeStatus node : observation.answers().toList()) {
      long nodeLeft = 0;
      long nodeRate = 0;
      for (CopyProgress copy : node.getCopiesList()) {
        if (copy.getJobId() == record.getJobId()
            && copy.getBackupId().equals(work.getBackupId())
            && unreported.remove(copy.getGroupId())) {
          done += copy.getBytesDone();
          total += copy.getBytesTotal();
          nodeLeft += copy.getBytesTotal() - copy.getBytesDone();
          nodeRate += copy.getBytesPerSecond();
        }
      }
      rate += nodeRate;
      if (nodeLeft > 0 && secondsLeft != null) {
        secondsLeft =
            nodeRate == 0 ? null : Math.max(secondsLeft, ObservedJobs.seconds(nodeLeft, nodeRate));
      }
    }
    // Without a group's report, such as during an election, the total would be too small.
    return unreported.isEmpty()
        ? new JobTransfer(done, total, rate, done == total ? null : secondsLeft)
        : null;
  }
}
