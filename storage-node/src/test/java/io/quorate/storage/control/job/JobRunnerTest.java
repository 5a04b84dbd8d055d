package io.quorate.storage.control.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorate.client.admin.JobInfo;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobSummary;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.SuspendTenantRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Job;
import io.quorate.model.job.Use;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.JobCluster.Start;
import io.quorate.storage.control.job.move.MoveCatalog;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JobRunnerTest {
  private static final long MINUTE_MS = 60_000;
  private static final long HOUR_MS = 60 * MINUTE_MS;

  private final JobCluster cluster = new JobCluster();

  private long beginStuck(Start start) {
    long jobId = cluster.begin(start);
    cluster.stuck.add(jobId);
    return jobId;
  }

  @ParameterizedTest
  @EnumSource(Start.class)
  void aJobWithoutProgressIsReportedUntilItContinues(Start start) {
    long jobId = beginStuck(start);
    cluster.run(30 * MINUTE_MS, 1);
    assertThat(cluster.runner.findings()).isEmpty();
    cluster.run(MINUTE_MS, 1);
    assertThat(cluster.runner.stalledSeconds()).isEqualTo(31 * 60);
    assertThat(cluster.runner.findings())
        .singleElement()
        .satisfies(finding ->
            assertThat(finding.getMessage()).startsWith("Job " + jobId).endsWith("30 minutes."));

    cluster.stuck.clear();
    cluster.run(0, 0);
    assertThat(cluster.runner.findings()).isEmpty();
    assertThat(cluster.runner.stalledSeconds()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"BACKUP", "RESTORE", "MOVE"})
  void aSlowJobHasNoDeadline(Start start) {
    long jobId = beginStuck(start);
    for (int hour = 0; hour < 50; hour++) {
      cluster.work.merge(jobId, 1L, Long::sum);
      cluster.run(HOUR_MS, 1);
    }
    assertThat(cluster.job(jobId).getResult()).isEmpty();
  }

  @Test
  void aBackupThatIsQueuedBehindASlowOneIsNotStalled() {
    cluster.work.put(beginStuck(Start.BACKUP), 0L);
    long slow = beginStuck(Start.RESTORE);
    for (int step = 0; step < 6; step++) {
      cluster.work.merge(slow, 1L, Long::sum);
      cluster.run(10 * MINUTE_MS, 1);
    }
    assertThat(cluster.runner.findings()).isEmpty();
  }

  @Test
  void aJobWhoseEventsAreRejectedIsReportedAndStopsNoOther() {
    long failing = cluster.begin(Start.BACKUP);
    cluster.rejected.add(failing);
    long other = cluster.begin(Start.RESTORE);

    cluster.run(1_000, 20);

    assertThat(cluster.job(other).getResult()).isEqualTo("ok");
    assertThat(cluster.runner.findings())
        .singleElement()
        .satisfies(finding ->
            assertThat(finding.getMessage()).endsWith("advance job " + failing + ": planted"));
    cluster.rejected.clear();
    cluster.run(30_000, 1);
    assertThat(cluster.job(failing).getResult()).isEqualTo("ok");
    assertThat(cluster.runner.findings()).isEmpty();
  }

  @Test
  void aJobWhoseEventsAreRejectedStillHasItsDeadline() {
    long jobId = cluster.begin(Start.BACKUP);
    cluster.rejected.add(jobId);

    cluster.run(HOUR_MS, 25);

    assertThat(cluster.job(jobId).getError()).isEqualTo("the job has made no progress for 1 day");
  }

  @Test
  void aJobThatThrowsStopsNoOther() {
    long other = cluster.begin(Start.BACKUP);
    JobRecord.Builder ofUnknownKind = JobRecord.newBuilder().setJobId(0).setKind("tenant.reindex");
    ofUnknownKind.getSummaryBuilder().setProgress("waiting");
    cluster.catalog.records.put(CatalogKeys.runningJob(0), ofUnknownKind.build());

    cluster.run(10_000, 1);

    assertThat(cluster.job(other).getResult()).isEqualTo("ok");
    assertThat(cluster.runner.findings())
        .anyMatch(finding -> finding.getMessage().contains("advance job 0"));
  }

  @Test
  void aNodeThatComesAndGoesIsNoProgress() {
    long jobId = beginStuck(Start.BACKUP);
    for (int hour = 0; hour < 13; hour++) {
      cluster.work.put(jobId, 5L);
      cluster.run(HOUR_MS, 1);
      cluster.work.clear();
      cluster.run(HOUR_MS, 1);
    }
    assertThat(cluster.job(jobId).getError()).isEqualTo("the job has made no progress for 1 day");
  }

  @Test
  void aMembershipChangeIsTurnedBackOnceAndThenOnlyReported() {
    long jobId = beginStuck(Start.MEMBERS);
    cluster.run(HOUR_MS, 80);
    assertThat(
            Memberships.group(cluster.catalog.view(), "g1")
                .orElseThrow()
                .getChange()
                .getWanted()
                .getVotersList())
        .containsExactly("n1");
    assertThat(cluster.runner.findings()).hasSize(1);

    cluster.stuck.clear();
    cluster.run(0, 0);
    assertThat(Job.of(cluster.job(jobId)).info().state()).isEqualTo("failed");
    assertThat(cluster.job(jobId).getEndedAtMs()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewMemberMakesProgressOnlyUntilItHasCaughtUp(boolean isCaughtUp) {
    beginStuck(Start.MEMBERS);
    for (int step = 1; step <= 6; step++) {
      cluster.members =
          List.of(
              ObservedMember.newBuilder()
                  .setNodeId("n2")
                  .setCaughtUp(isCaughtUp)
                  .setCopyProgress(step)
                  .build());
      cluster.run(10 * MINUTE_MS, 1);
    }
    assertThat(cluster.runner.findings()).hasSize(isCaughtUp ? 1 : 0);
  }

  @ParameterizedTest
  @EnumSource(names = {"MOVE", "REMOVAL"})
  void theCleanUpOfACommittedMoveIsNotGivenUp(Start start) {
    long jobId = cluster.begin(start);
    cluster.step();
    cluster.stuck.add(jobId);
    cluster.run(HOUR_MS, 30);
    cluster.stuck.clear();
    cluster.run(0, 0);
    assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
  }

  @Test
  void aRevertThatCannotPrepareFailsAfterAnHourWithAnAuditLine() {
    long jobId = beginStuck(Start.REVERT);
    cluster.run(HOUR_MS, 1);
    assertThat(cluster.job(jobId).getResult()).isEmpty();
    cluster.runner.reset();
    cluster.run(1, 1);
    assertThat(Job.of(cluster.job(jobId)).info().error())
        .isEqualTo("deadline_exceeded: nothing was changed: it waited an hour for the groups g1");
    assertThat(cluster.catalog.records.auditLines(MoveCatalog.TENANT).stream().map(AuditLine::read))
        .extracting(line -> line.getAction() + " " + line.getResult())
        .containsExactly("kv.revert begun", "job.cancel ok", "kv.revert failed");
  }

  @Test
  void anOverdueRestoreInPlaceSaysHowToUndoIt() {
    long jobId = cluster.begin(Start.IN_PLACE);
    cluster.step();
    cluster.step();
    JobRecord.Builder verified = cluster.job(jobId).toBuilder();
    verified.getOverwriteBuilder().clearGroups().addGroups("g1").clearPauses().clearPlanning();
    cluster.catalog.records.put(CatalogKeys.runningJob(jobId), verified.build());
    cluster.stuck.add(jobId);
    cluster.run(HOUR_MS, 25);
    assertThat(cluster.job(jobId).getError())
        .endsWith("restoring backup %s in place".formatted(verified.getBackup().getBackupId()));
  }

  @Test
  void aJobOfAnotherKindIsShownAndRespectedByItsSummary() {
    JobRecord.Builder job =
        JobRecord.newBuilder()
            .setJobId(99)
            .setKind("tenant.reindex")
            .setDescription("Reindex acme");
    job.getSummaryBuilder()
        .setProgress("waiting for g1")
        .addClaims(Claim.tenant(Use.RESTORE_IN_PLACE, MoveCatalog.TENANT).stored())
        .addClaims(JobSummary.Claim.newBuilder().setUse("OF_A_LATER_VERSION"));
    cluster.catalog.records.put(CatalogKeys.runningJob(99), job.build());
    assertThat(Job.of(job.build()).info())
        .extracting(JobInfo::description, JobInfo::progress)
        .containsExactly("Reindex acme", "waiting for g1");
    assertThatThrownBy(() -> cluster.begin(Start.BACKUP)).hasMessageContaining("job 99");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"CHANGE_NOT_SET", "DRY_RUN", "IDENTITY", "ADVANCE_JOB"})
  void everyChangeHasAHandler(CatalogChange.ChangeCase kind) {
    FieldDescriptor field = CatalogChange.getDescriptor().findFieldByNumber(kind.getNumber());
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.setField(field, change.getField(field));
    if (change.hasMachine()) {
      change.getMachineBuilder().setRemove("h1");
    }
    if (change.hasTakeover()) {
      change.getTakeoverBuilder().setUndo("b");
    }
    Administration.Decision decision =
        new Administration(1, TestKeys.KEY, 1)
            .decide(cluster.catalog.records, change.build(), MapCatalog.NOW_MS);
    assertThat(decision.refusal().map(QuorateException::detail).orElse(""))
        .doesNotContain("unknown change");
  }

  @Test
  void aCopyThatIsBeingBackedUpIsSuspendedWithItsSource() {
    TenantRecord copy =
        TenantRecord.newBuilder()
            .setName("copy")
            .setTenantId(9)
            .setShards(1)
            .setRestoredBy(MoveCatalog.TENANT)
            .build();
    cluster.catalog.records.put(CatalogKeys.tenant("copy"), copy);
    JobRecord.Builder backup = JobRecord.newBuilder().setJobId(1);
    backup.getBackupBuilder().setTenant(copy).addGroups("g1");
    cluster.catalog.records.put(CatalogKeys.runningJob(1), backup.build());
    cluster.catalog.change(
        CatalogChange.newBuilder()
            .setSuspendTenant(
                SuspendTenantRequest.newBuilder().setName("acme").setSuspended(true)));
    assertThat(new CatalogTransaction(cluster.catalog.records, 0).tenant("copy").getSuspended())
        .isTrue();
  }

  @Test
  void aJobThatBeganWhileTheClockWasAheadStillHasItsDeadline() {
    cluster.catalog.nowMs += 1_000 * HOUR_MS;
    long jobId = beginStuck(Start.REVERT);
    cluster.catalog.nowMs -= 1_000 * HOUR_MS;

    cluster.run(HOUR_MS + 1, 1);

    assertThat(cluster.job(jobId).getError()).contains("waited an hour");
  }
}
