package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.Archiver;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobContexts;
import io.quorate.storage.control.job.TaskBackoff;
import io.quorate.storage.control.job.TaskBackoff.PlannedChange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What health says about backups, and the backup that a gap causes. */
class BackupFindingsTest {
  private static final long NOW = TimeUnit.DAYS.toMillis(20_000);
  private static final long MINUTE = TimeUnit.MINUTES.toMillis(1);

  private final CatalogView.Builder view = CatalogView.newBuilder();

  private List<String> codes(boolean isArchiving) {
    return BackupFindings.ofCatalog(view.build(), isArchiving, NOW).stream()
        .map(Finding::getCode)
        .toList();
  }

  private BackupSchedule.Builder schedule(String tenant, int tenantId, String groupId) {
    view.addRoutesBuilder().setTenantId(tenantId).setGroupId(groupId);
    return view.addTenantsBuilder()
        .setName(tenant)
        .setTenantId(tenantId)
        .setShards(1)
        .getBackupScheduleBuilder();
  }

  private static NodeStates leading(String groupId, long gapAtMs) {
    NodeStates states = new NodeStates();
    NodeState.Builder state = NodeState.newBuilder();
    state.addGroupsBuilder().setGroupId(groupId).setArchiveGapAtMs(gapAtMs);
    states.report(1, state.build(), 0);
    return states;
  }

  @Test
  void lateAndFailedSchedulesAreFindings() {
    BackupSchedule.Builder schedule = schedule("acme", 3, "g1").setNextAtMs(NOW - 59 * MINUTE);
    assertThat(codes(false)).isEmpty();
    schedule.setNextAtMs(NOW - 61 * MINUTE).setFailed(true);
    assertThat(BackupFindings.ofCatalog(view.build(), false, NOW))
        .allMatch(finding -> finding.getMessage().contains("acme"));
    assertThat(codes(false)).containsExactly("backup_failed", "backup_overdue");
  }

  @Test
  void aGapIsAFindingUntilALaterBackup() {
    view.getClusterBuilder().getBackupStoreBuilder().setArchiveGapAtMs(NOW - MINUTE);
    TenantRecord.Builder system = view.addTenantsBuilder().setName("system");
    TenantRecord.Builder acme = view.addTenantsBuilder().setName("acme").setShards(1);
    view.addTenantsBuilder().setName("other").setShards(1).setLastBackupAtMs(NOW);
    assertThat(codes(true)).as("without an older backup").isEmpty();
    acme.setLastBackupAtMs(NOW - 2 * MINUTE);
    assertThat(codes(true)).containsExactly("archive_gap");
    assertThat(codes(false)).isEmpty();
    system.setLastBackupAtMs(NOW);
    assertThat(codes(true)).isEmpty();
  }

  @Test
  void aLaggingOrSharedArchiveIsAFinding() {
    assertThat(BackupFindings.lag(new Archiver.ArchiveLag("g1", 11 * MINUTE, ""), 10 * MINUTE))
        .isEmpty();
    assertThat(
            BackupFindings.lag(
                    new Archiver.ArchiveLag("g1", 13 * MINUTE, "it is full"), 10 * MINUTE)
                .orElseThrow()
                .getMessage())
        .isEqualTo("Changes of group g1 have not been archived for 13 minutes: it is full.");
    assertThat(BackupFindings.sharedStore(0, MINUTE, NOW)).isEmpty();
    assertThat(BackupFindings.sharedStore(NOW - 2 * MINUTE, MINUTE, NOW)).isPresent();
  }

  @Test
  void aGapCausesABackupAlsoUnderTheNextLeaders() {
    schedule("acme", 3, "g1").setNextAtMs(NOW + MINUTE).setLastAtMs(NOW - 5 * MINUTE);
    assertThat(nextBackup(leading("g1", 0))).isEmpty();
    long recordedMs =
        nextBackup(leading("g1", NOW - MINUTE)).orElseThrow().getRecordArchiveGap().getAtMs();
    view.getClusterBuilder().getBackupStoreBuilder().setArchiveGapAtMs(recordedMs);
    assertThat(nextBackup(leading("g1", 0)).orElseThrow().getCreateBackup().getTenant())
        .isEqualTo("acme");
  }

  @Test
  void aTenantWithoutALeaderDoesNotBlockTheBackupsOfOthers() {
    schedule("stuck", 3, "g2").setLastAtMs(1);
    schedule("acme", 4, "g1").setLastAtMs(2);
    assertThat(nextBackup(leading("g1", 0)).orElseThrow().getCreateBackup().getTenant())
        .isEqualTo("acme");
  }

  @Test
  void aBackupThatCannotBeginDoesNotBlockTheBackupsOfOthers() {
    schedule("stuck", 3, "g1").setLastAtMs(1);
    schedule("acme", 4, "g1").setLastAtMs(2);
    TaskBackoff tasks = new TaskBackoff(() -> 0);
    JobContext context = JobContexts.of(view.build(), leading("g1", 0), Set.of(), NOW, 0);
    Supplier<PlannedChange> next =
        () ->
            ScheduledBackups.next(TenantDirectory.of(view.build()), context, 1, tasks)
                .orElseThrow();

    var _ =
        tasks.track(
            next.get().task(),
            CompletableFuture.failedStage(ErrorCode.UNAVAILABLE.error("no cut")));

    assertThat(next.get().change().getCreateBackup().getTenant()).isEqualTo("acme");
  }

  private Optional<CatalogChange.Builder> nextBackup(NodeStates states) {
    return ScheduledBackups.next(
        TenantDirectory.of(view.build()),
        JobContexts.of(view.build(), states, Set.of(), NOW, 0),
        1,
        due -> true);
  }
}
