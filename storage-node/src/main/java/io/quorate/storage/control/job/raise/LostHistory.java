package io.quorate.storage.control.job.raise;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.plan.TornTransactions;
import io.quorate.storage.cluster.catalog.CounterFloors;
import io.quorate.storage.control.admin.access.ExternalRevocations;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.job.Jobs;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the catalog does so that no counter goes back when history is lost: in the recovery of a
 * quorum, in the restore of a cluster, and after disks were rolled back. It raises its own
 * counters, and gives groups a revision floor, which their leaders apply. Pure.
 */
public final class LostHistory {
  private LostHistory() {}

  /** Comes before the job takes its id and its epochs. */
  public static void beforeMembersChange(ChangeMembersRequest request, CatalogTransaction catalog) {
    if (request.getStepsList().stream().anyMatch(LostHistory::recoversCatalog)) {
      catalogWentBack(catalog);
    } else if (!hasLevel(catalog)) {
      request.getStepsList().stream()
          .filter(step -> isRaised(step.getGroupId(), request, catalog))
          .forEach(step -> requireUpgradedMembers(step, catalog));
    }
  }

  private static boolean recoversCatalog(WantedMembers step) {
    return step.getGroupId().equals(CatalogKeys.GROUP) && !step.getSurvivor().isEmpty();
  }

  private static boolean isRaised(
      String groupId, ChangeMembersRequest request, CatalogTransaction catalog) {
    return request.getStepsList().stream()
            .anyMatch(step -> step.getGroupId().equals(groupId) && !step.getSurvivor().isEmpty())
        || catalog
            .get(CatalogKeys.group(groupId), GroupRecord.parser())
            .filter(group -> Memberships.revisionFloor(group) > 0)
            .isPresent();
  }

  /**
   * A recovery can't wait for the cluster's format level, which the lost nodes hold back. So it
   * needs the level only from the members of the recovered group.
   */
  private static void requireUpgradedMembers(WantedMembers step, CatalogTransaction catalog) {
    List<String> outdated =
        Memberships.all(step).stream()
            .filter(nodeId ->
                NodeChanges.node(nodeId, catalog).getFormatLevel() < FormatLevel.RECOVERY.number())
            .toList();
    if (!outdated.isEmpty()) {
      throw conflict(
          ("a recovery raises the revision of group %s, and the version on %s can't apply that:"
                  + " upgrade and start %2$s first")
              .formatted(step.getGroupId(), String.join(", ", outdated)));
    }
  }

  /** The floor to which the survivor of a group raises its revision. */
  public static long recoveryFloor(GroupRecord group, CatalogTransaction catalog) {
    return CounterFloors.revision(Memberships.revisionFloor(group), catalog.nowMs());
  }

  /** Names the tenants whose transactions a recovery may tear, in its job and its audit line. */
  public static void warnOfRecovery(
      ChangeMembersRequest request, JobRecord.Builder job, CatalogTransaction catalog) {
    warn(
        request.getStepsList().stream()
            .filter(step -> !step.getSurvivor().isEmpty())
            .flatMap(step -> torn(catalog).ofRecovery(catalog.group(step.getGroupId())).stream()),
        job,
        catalog);
  }

  static void warnOfRollback(JobRecord.Builder job, CatalogTransaction catalog) {
    warn(torn(catalog).ofRollback().stream(), job, catalog);
  }

  private static TornTransactions torn(CatalogTransaction catalog) {
    return new TornTransactions(
        catalog.placement(), FormatLevels.isActive(FormatLevel.TRANSACTIONS, catalog));
  }

  private static void warn(
      Stream<String> warnings, JobRecord.Builder job, CatalogTransaction catalog) {
    job.setWarning(warnings.collect(Collectors.joining("; ")));
    if (!job.getWarning().isEmpty()) {
      catalog.detail("warning", job.getWarning());
    }
  }

  /** Records that a tenant's data goes back, so that its interrupted imports don't resume. */
  public static void dataGoesBack(String name, long jobId, CatalogTransaction catalog) {
    TenantRecord tenant = catalog.tenant(name);
    catalog.put(tenant.toBuilder().setLastInPlaceJob(jobId).build());
  }

  /** Comes before the job of a cluster restore takes its id. */
  public static void beforeRestore(RestoreBackupRequest request, CatalogTransaction catalog) {
    if (!request.hasTenant()) {
      catalog.describe("backup.restore", "backup/" + request.getBackupId());
      requireLevel(catalog);
      CatalogNumbers.skipLost(catalog);
    }
  }

  /**
   * Gives all groups a new floor, once per job.
   *
   * @param highestRevision that is known outside the catalog
   */
  public static void raiseAllGroups(
      long highestRevision, JobRecord.Builder job, CatalogTransaction catalog) {
    if (job.getRevisionFloor() > 0) {
      return;
    }
    List<GroupRecord> groups = groups(catalog);
    long known =
        groups.stream().mapToLong(Memberships::revisionFloor).reduce(highestRevision, Math::max);
    long floor = CounterFloors.revision(known, catalog.nowMs());
    groups.forEach(group -> catalog.put(group.toBuilder().setRevisionFloor(floor).build()));
    job.setRevisionFloor(floor);
    catalog.detail("revision_floor", Long.toString(floor));
  }

  /**
   * Skips what a later state of this catalog may have issued. Groups keep the last known epoch,
   * since the new one would make nodes delete the replicas that they got in the lost epochs.
   */
  static void catalogWentBack(CatalogTransaction catalog) {
    long knownEpoch = CatalogNumbers.epoch(catalog);
    CatalogNumbers.skipLost(catalog);
    // The lost catalog may have purged tenants, so no cluster can be restored into this one.
    CatalogNumbers.noteTenantId(
        CatalogNumbers.highestTenantId(catalog.placement(), catalog), catalog);
    for (GroupRecord group : groups(catalog)) {
      GroupRecord.Builder next = group.toBuilder();
      if (group.getKnownEpoch() == 0) {
        next.setKnownEpoch(knownEpoch);
      }
      if (group.hasChange()) {
        // A leader may still report the old epoch as done, although later changes have undone it.
        next.getChangeBuilder().setEpoch(CatalogNumbers.nextEpoch(catalog));
      }
      catalog.put(next.build());
    }
    Jobs.catalogWentBack(catalog);
    ExternalRevocations.catalogWentBack(catalog);
    ClusterRecord cluster = catalog.cluster();
    long nowMs = Math.max(catalog.nowMs(), cluster.getRecoveredAtMs() + 1);
    catalog.put(CatalogKeys.CLUSTER, cluster.toBuilder().setRecoveredAtMs(nowMs).build());
  }

  private static boolean hasLevel(CatalogTransaction catalog) {
    return FormatLevels.isActive(FormatLevel.RECOVERY, catalog);
  }

  static void requireLevel(CatalogTransaction catalog) {
    if (!hasLevel(catalog)) {
      throw conflict(
          "revisions can't be raised before all nodes are upgraded: upgrade or remove the nodes that"
              + " quorate cluster info names");
    }
  }

  private static List<GroupRecord> groups(CatalogTransaction catalog) {
    return catalog.listWritten(CatalogKeys.GROUPS, GroupRecord.parser());
  }
}
